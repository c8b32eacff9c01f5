"""A RequestFactory that takes JSON bodies, which are checked as those of an API call."""

from __future__ import annotations

from cthulhu.requests.factory import input_of


class Checked:
    def __init__(self, resource, factory):
        self.resource, self.factory = resource, factory

    def create(self, body):
        return self.factory.create(input_of(self.resource, "POST", "", body))

    def update(self, identifier, body):
        return self.factory.update(identifier, input_of(self.resource, "PATCH", "", body))

    def replace(self, identifier, body):
        return self.factory.replace(identifier, input_of(self.resource, "PUT", "", body))

    def apply(self, identifier, command, body):
        arguments = input_of(self.resource, "POST", command, body)
        return self.factory.apply(identifier, command, arguments)

    def __getattr__(self, name):
        return getattr(self.factory, name)
