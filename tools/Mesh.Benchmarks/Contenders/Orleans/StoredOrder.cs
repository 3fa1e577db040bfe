namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>The record that typed services of Mesh get, as a message and as the state of a grain.</summary>
[GenerateSerializer]
[Alias("order")]
[Immutable]
internal sealed record StoredOrder
{
    [Id(0)]
    public string Customer { get; init; } = string.Empty;

    [Id(1)]
    public string Article { get; init; } = string.Empty;

    [Id(2)]
    public int Count { get; init; }

    [Id(3)]
    public bool IsGift { get; init; }

    /// <summary>What each request sends.</summary>
    internal static StoredOrder Sample { get; } = new()
    {
        Customer = Typed.Order.Sample.Customer,
        Article = Typed.Order.Sample.Article,
        Count = Typed.Order.Sample.Count,
        IsGift = Typed.Order.Sample.IsGift,
    };
}
