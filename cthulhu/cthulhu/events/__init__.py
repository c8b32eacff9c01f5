"""Events: the Eventer, the stream, and forwarding to Salt's event bus."""
