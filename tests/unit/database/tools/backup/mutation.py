"""Makes a copy of a module without one of its guards."""
import inspect
import types


def mutated(module, *replacements):
    source = inspect.getsource(module)
    for guard, without in zip(replacements[::2], replacements[1::2]):
        if source.count(guard) != 1:
            raise LookupError(guard)
        source = source.replace(guard, without)
    copy = types.ModuleType(module.__name__)
    copy.__package__ = module.__package__
    exec(source, copy.__dict__)
    return copy
