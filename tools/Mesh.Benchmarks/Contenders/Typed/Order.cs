namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>A small record, of about as many bytes of JSON as other contenders send. Public, as MessagePack wants it.</summary>
public sealed record Order(string Customer, string Article, int Count, bool IsGift)
{
    /// <summary>An empty one, for serializers.</summary>
    public Order()
        : this(string.Empty, string.Empty, 0, false)
    {
    }

    /// <summary>What each request sends.</summary>
    internal static Order Sample { get; } = new("a customer of the benchmark", "tea, 250 grams", 2, false);
}
