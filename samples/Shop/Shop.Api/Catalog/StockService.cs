using Mesh;

namespace Shop.Catalog;

/// <summary>The stock of one product. The key is the SKU.</summary>
[MeshService("stock"), MeshInternal]
public interface IStock
{
    /// <summary>Adds items, or removes them if the change is negative.</summary>
    ValueTask Move(int change, string reason);

    [ReadOnly]
    ValueTask<Stock> Show();
}

public sealed record Stock
{
    public int Available { get; init; }
}

/// <summary>A row of the stock's ledger.</summary>
public sealed class StockMovement
{
    public long Id { get; init; }

    public required string Sku { get; init; }

    public int Change { get; init; }

    public required string Reason { get; init; }
}

public sealed class StockService(MeshKey sku, IState<Stock> state, IMeshDb<ShopDb> db, IEvents events) : IStock
{
    public ValueTask Move(int change, string reason)
    {
        var available = checked(state.Value.Available + change);
        if (available < 0)
        {
            throw MeshException.Refused("out-of-stock", $"Only {state.Value.Available} items of {sku} are available.");
        }

        // Mesh stores the state, the row and the event in one transaction.
        state.Value = new() { Available = available };
        db.Context.StockMovements.Add(new() { Sku = sku.Value, Change = change, Reason = reason });
        events.Publish(new StockChanged(sku.Value, available));
        return default;
    }

    public ValueTask<Stock> Show() => new(state.Value);
}
