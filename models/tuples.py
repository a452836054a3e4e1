"""Changes to the tuples of which the states of the models consist."""


def put[T](items: tuple[T, ...], index: int, item: T) -> tuple[T, ...]:
    """Returns the tuple with one item replaced."""
    return (*items[:index], item, *items[index + 1 :])
