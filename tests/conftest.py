pytest_plugins = ["places", "cluster_fixtures"]
