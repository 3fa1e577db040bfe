using Mesh;

namespace StoredData.Depot;

/// <summary>The stock of one article. Like all keys of a tenant, its key starts with the tenant's name, as in <c>acme/tea</c>.</summary>
[MeshService("stock")]
[AllowHttpQueries]
public interface IStock
{
    ValueTask Define(Article article);

    ValueTask<int> Receive(Delivery delivery);

    /// <summary>Returns what is left.</summary>
    ValueTask<int> Take(int count);

    [MeshInternal]
    ValueTask PutBack(int count);

    [On<Recall>(ByRequest = true)]
    ValueTask Withdraw(Recall recall);

    ValueTask CloseBin(string bin);

    ValueTask Discontinue();

    [ReadOnly]
    ValueTask<Stock> Show();

    [ReadOnly]
    ValueTask<Inventory> Survey();

    [ReadOnly]
    ValueTask<Selection> Select(string binPrefix, DateOnly from, DateOnly before, Guid pallet);

    [ReadOnly]
    ValueTask<List<Movement>> Latest(int count);

    [ReadOnly]
    IAsyncEnumerable<Movement> Movements(long after);
}

public enum Grade
{
    Standard,
    Premium,
}

public sealed record Stock
{
    [Indexed]
    public string? Aisle { get; init; }

    [Indexed]
    public Grade Grade { get; init; }

    [Indexed]
    public decimal Price { get; init; }

    [Indexed]
    public double Degrees { get; init; }

    [Indexed]
    public Guid Supplier { get; init; }

    [Indexed(Version = 2)]
    public int Count { get; init; }

    [Indexed]
    public DateOnly? BestBefore { get; init; }

    [Indexed]
    public DateTimeOffset? DeliveredAt { get; init; }

    [Indexed]
    public bool IsFrozen => Degrees < 0;

    public long LastMovement { get; init; }

    public MeshRef<IChannel>? Watcher { get; init; }
}

public sealed record Article(string? Aisle, Grade Grade, decimal Price, double Degrees, Guid Supplier);

public sealed record Delivery(Guid Pallet, string Bin, DateOnly BestBefore, DateTimeOffset At, int Count);

public sealed record Movement(long Number, int Change, string User);

public sealed record Recall(Guid Supplier);

public sealed record Inventory(
    long Movements,
    List<KeyValuePair<string, int>> Bins,
    List<KeyValuePair<DateOnly, int>> Batches,
    List<KeyValuePair<Guid, string>> Pallets,
    List<KeyValuePair<DateTimeOffset, int>> Arrivals);

public sealed record Selection(List<int> Bins, List<int> Batches, bool HasPallet);
