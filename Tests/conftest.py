"""What pytest needs to be as strict with unittest's classes as unittest is."""

import pytest


@pytest.fixture(scope="class", autouse=True)
def report_class_cleanup_errors(request):
    """Fails if a class cleanup raised an error, such as a lab that did not stop. pytest 7 would ignore that."""
    yield
    for _, error, _ in getattr(request.cls, "tearDown_exceptions", []):
        raise error
