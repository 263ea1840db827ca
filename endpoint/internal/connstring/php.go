package connstring

import (
	"fmt"
	"strings"
)

// pdoExpression returns a PHP expression that opens a PDO connection. PDO ignores TLS options in the data source
// name, so they are in an array. The array depends on the version, because PHP 8.4 added the constants of
// Pdo\Mysql, and 8.5 deprecates the older constants and changes their numbers.
func pdoExpression(host string, port int, user, password, database, ca string) string {
	database = strings.ReplaceAll(database, ";", ";;") // a single semicolon would start another option
	dsn := fmt.Sprintf("mysql:host=%s;port=%d;charset=utf8mb4;dbname=%s", host, port, database)
	return fmt.Sprintf(`new \PDO(%s, %s, %s, PHP_VERSION_ID >= 80400 ? %s : %s)`,
		phpLiteral(dsn), phpLiteral(user), phpLiteral(password), pdoOptions(`\Pdo\Mysql::`, ca), pdoOptions(`\PDO::MYSQL_`, ca))
}

// pdoOptions returns PDO's TLS options as a PHP array. prefix is the beginning of the constants' names.
// The second option is the default of the mysqlnd driver. Only that driver defines the constant, so a PHP
// build with another driver fails instead of skipping the checks.
func pdoOptions(prefix, ca string) string {
	return fmt.Sprintf("[%[1]sATTR_SSL_CA => %[2]s, %[1]sATTR_SSL_VERIFY_SERVER_CERT => true]", prefix, phpLiteral(ca))
}
