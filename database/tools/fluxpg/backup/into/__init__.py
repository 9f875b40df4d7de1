"""`backup extract --into`: makes a new database in the running cluster from a restored one."""
