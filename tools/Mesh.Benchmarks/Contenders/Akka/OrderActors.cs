using Akka.Actor;
using Akka.Persistence;
using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>An entity that does the work of <see cref="OrdersService"/> in memory.</summary>
internal sealed class OrdersActor : UntypedActor
{
    private Order _state = new();

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        if (message is AddOrder add)
        {
            _state = add.Order with { Count = _state.Count + add.Order.Count };
            Sender.Tell(_state);
        }
    }
}

/// <summary>The same with one event for each change. It replies after the write, and takes no snapshots.</summary>
internal sealed class PersistentOrdersActor(string key) : UntypedPersistentActor
{
    private Order _state = new();

    /// <inheritdoc/>
    public override string PersistenceId => key;

    /// <inheritdoc/>
    protected override void OnCommand(object message)
    {
        if (message is AddOrder add)
        {
            Persist(add.Order, order =>
            {
                Apply(order);
                Sender.Tell(_state);
            });
        }
    }

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        if (message is Order order)
        {
            Apply(order);
        }
    }

    private void Apply(Order order) => _state = order with { Count = _state.Count + order.Count };
}
