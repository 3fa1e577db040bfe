using System.Collections.Immutable;
using Akka.Actor;
using Akka.Util;

namespace Mesh.Coexistence.Tests.Serialization;

internal interface IShopMessage;

internal interface IPayment;

internal enum Priority
{
    Low,
    High,
}

internal sealed record Card(string Number) : IPayment;

internal sealed record Item(string Name, int Count, decimal Price = 0, float Weight = 0);

internal sealed record Added(Item Item) : IShopMessage;

internal sealed record Cart(ImmutableList<Item> Items) : IShopMessage;

internal sealed record Box(object? Content) : IShopMessage;

internal sealed record Reply(IActorRef To, ActorPath? Path = null, Address? Address = null) : IShopMessage;

internal sealed record Batch(IReadOnlyList<IShopMessage> Messages) : IShopMessage;

internal sealed record LocalOnly(Action Callback) : IShopMessage, INoSerializationVerificationNeeded;

internal sealed record Envelope<T>(T Content);

internal sealed record Unlisted(string Text);

/// <summary>Has members of most kinds that applications use.</summary>
internal sealed class Order : IShopMessage
{
    public Guid Id { get; init; }

    public Priority Priority { get; init; }

    public int? Discount { get; init; }

    public long Number { get; private set; } = 7;

    public DateTimeOffset At { get; init; }

    public TimeSpan Timeout { get; init; }

    public byte[]? Signature { get; init; }

    public IPayment? Payment { get; init; }

    public Item[]? Array { get; init; }

    public ImmutableArray<Item> Frozen { get; init; } = [];

    public IImmutableSet<string>? Tags { get; init; }

    public IReadOnlyDictionary<string, List<Item>>? Groups { get; init; }

    public IReadOnlyDictionary<int, object>? Extras { get; init; }

    public (string Name, int Count) Pair { get; init; }

    public Envelope<Item>? Wrapped { get; init; }

    public Order? Parent { get; set; }

    public Sku? Sku { get; init; }
}

internal sealed class Sku(string code) : ISurrogated
{
    public ISurrogate ToSurrogate(ActorSystem system) => new Surrogate(code);

    internal sealed record Surrogate(string Code) : ISurrogate
    {
        public ISurrogated FromSurrogate(ActorSystem system) => new Sku(Code);
    }
}
