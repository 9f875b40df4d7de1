def pytest_configure(config):
    config.addinivalue_line("markers", "alone: no other test runs beside it")
