using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>The instance in the state of its key, as one request sees it.</summary>
internal abstract class InstanceCell
{
    public abstract Instance Value { get; set; }

    /// <inheritdoc cref="IState{T}.DeleteKey"/>
    public abstract void DeleteKey();
}

/// <inheritdoc/>
internal sealed class InstanceCell<TState>(IState<TState> state, string service, string key) : InstanceCell
    where TState : InstanceState, new()
{
    private Instance? _value;

    /// <exception cref="PostponedException">A newer version of Mesh has stored the instance.</exception>
    public override Instance Value
    {
        get => (_value ??= state.Value.Load()) is { Format: <= Instance.ExtendedFormat } instance
            ? instance
            : throw new PostponedException($"{service}/{key} was stored by a newer version of Mesh. Upgrade this node.");
        set
        {
            state.Value = (TState)state.Value.Store(value);
            _value = value;
        }
    }

    public override void DeleteKey()
    {
        state.DeleteKey();
        _value = null;
    }
}
