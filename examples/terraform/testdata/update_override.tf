# The test adds this file after the first apply. Terraform merges it into the resources of
# main.tf and more.tf, which updates them in place.

resource "azurerm_private_endpoint" "tidb" {
  tags = { team = "orders" }

  private_service_connection {
    name                           = "tidb"
    private_connection_resource_id = var.service_id
    is_manual_connection           = true
    request_message                = "updated by Terraform"
  }
}

resource "azurerm_private_link_service" "own" {
  nat_ip_configuration {
    name      = "nat"
    subnet_id = azurerm_subnet.services.id
    primary   = true
  }
  nat_ip_configuration {
    name               = "second"
    subnet_id          = azurerm_subnet.services.id
    private_ip_address = "10.20.2.77"
    primary            = false
  }
}
