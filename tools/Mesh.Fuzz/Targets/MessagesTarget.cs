using System.Collections.Immutable;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Actor.Setup;
using Mesh.Serialization;
using Mesh.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Fuzz.Targets;

/// <summary>The JSON of an application's own messages. No input may build an unlisted type, or load an assembly that it names.</summary>
internal sealed class MessagesTarget : FuzzTarget
{
    private const string MissingAssembly = "Missing";

    // One actor system serves all targets of a process. It has no network, and only resolves actor references.
    private static readonly Lazy<AllowedJsonSerializer> Serializer = new(CreateSerializer);

    [ThreadStatic]
    private static string? _searchedAssembly;

    private interface IMessage;

    private enum Priority
    {
        Low,
        High,
    }

    public override string Name => "messages";

    public override IEnumerable<byte[]> Seeds
    {
        get
        {
            var item = new Item("tea", 3, 1.5m, 0.5f, Priority.High);
            object[] messages =
            [
                item,
                new Order(Guid.Empty, 5, [item, item], ImmutableDictionary<string, Item>.Empty.Add("a", item), [1, 2]),
                new Box(new object[] { 1, 2L, 3.5, "text", item, new List<Item> { item } }),
                new Box(new Box(new HashSet<IMessage> { item })),
                new Reply(ActorRefs.Nobody, ActorPath.Parse("akka://fuzz/user/a"), new Address("akka", "fuzz")),
            ];
            return messages.Select(Serializer.Value.ToBinary).Concat(Utf8(
                """{"$type":"Akka.Actor.ActorRefBase+Surrogate, Akka","Path":"akka://fuzz/user/a#1"}""",
                $$"""{"$type":"{{Canary.Name}}"}""",
                $$"""{"$type":"System.Collections.Generic.List`1[[Any, {{MissingAssembly}}]], mscorlib","$values":[]}"""));
        }
    }

    public override IEnumerable<byte[]> Words => Utf8(
        "\"$type\":", "\"$id\":\"1\",", "{\"$ref\":\"1\"}", "\"$values\":[", "\"$value\":", "{\"$\":\"I1\"}", "{}", "[]", "null", "`1[[", "]]",
        ", Version=1.0.0.0", $", {MissingAssembly}", $"{{\"$type\":\"{Canary.Name}\"}}", $"\"$type\":\"{typeof(Box)}, Mesh.Fuzz\",\"Content\":{{");

    // An object without a type name becomes a tree of tokens, and an error has several stack traces.
    public override long MaxAllocated(int inputBytes) => (1 << 20) + (400L * inputBytes);

    public override void Parse(byte[] input) => Read(input);

    public override void Check(byte[] input)
    {
        object? message = null;
        _searchedAssembly = null;
        FindingException.ThrowUnless(!Canary.IsBuiltBy(() => message = Read(input)), "the canary was built");
        FindingException.ThrowUnless(_searchedAssembly is null, $"the runtime searched for the assembly {_searchedAssembly}");
        if (message is Item or Order)
        {
            CheckRoundTrip(message);
        }
    }

    /// <summary>Members of type <see cref="object"/> change their type in Akka.NET's format, so only messages without them are compared.</summary>
    private static void CheckRoundTrip(object message)
    {
        var bytes = Serializer.Value.ToBinary(message);
        var copy = Serializer.Value.FromBinary(bytes, string.Empty);
        FindingException.ThrowUnlessSame(Encoding.UTF8.GetString(bytes), Encoding.UTF8.GetString(Serializer.Value.ToBinary(copy)), "a message");
    }

    private static object? Read(byte[] input)
    {
        try
        {
            return Serializer.Value.FromBinary(input, string.Empty);
        }
        catch (SerializationException)
        {
            return null;
        }
    }

    private static AllowedJsonSerializer CreateSerializer()
    {
        AppDomain.CurrentDomain.AssemblyResolve += (_, search) =>
        {
            _searchedAssembly = search.Name;
            return null;
        };
        var allowed = new AllowedMessages(MessageTypeSearch.Run([typeof(IMessage)]).Types, NullLogger.Instance);
        var quiet = BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }");
        var system = (ExtendedActorSystem)ActorSystem.Create("fuzz", ActorSystemSetup.Create(quiet, allowed));
        return new(system, system.Settings.Config.GetConfig("akka.actor.serialization-settings.json"));
    }

    private sealed record Item(string Name, int Count, decimal Price, float Weight, Priority Priority) : IMessage;

    private sealed record Order(Guid Id, int? Discount, ImmutableList<Item> Items, IReadOnlyDictionary<string, Item> ByName, byte[] Signature)
        : IMessage;

    private sealed record Box(object Content) : IMessage;

    private sealed record Reply(IActorRef To, ActorPath Path, Address Address) : IMessage;
}
