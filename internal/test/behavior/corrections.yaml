# Intended differences from the latest release. List only corrections of wrong results.
#
# Copy the names of the cases and their changes from the output of .ci/behavior. A * stands for any text.

[]
