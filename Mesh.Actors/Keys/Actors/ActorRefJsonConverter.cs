using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>Writes an <see cref="IActorRef"/> as its full path, so that it can be an argument, a result and a part of state.</summary>
/// <remarks>A node with <c>ConfigureAkka</c> has this converter. Add it yourself only to the JSON options of a fake in a unit test.</remarks>
public sealed class ActorRefJsonConverter : JsonConverter<IActorRef>, IInternalConverter
{
    private static readonly string NobodyPath = ActorRefs.Nobody.Path.ToString();

    /// <summary>Creates a converter whose references belong to an actor system.</summary>
    /// <param name="system">The actor system.</param>
    public ActorRefJsonConverter(ActorSystem system) => System = system ?? throw new ArgumentNullException(nameof(system));

    /// <summary>Creates the converter of a node whose actor system does not exist yet.</summary>
    internal ActorRefJsonConverter()
    {
    }

    internal ActorSystem? System { get; set; }

    private IActorRefProvider Provider => (System as ExtendedActorSystem)?.Provider
        ?? throw new JsonException("Cannot read or write an IActorRef, because this process runs no node. Use the actor's path as text.");

    /// <inheritdoc/>
    public override IActorRef Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var path = reader.GetString();
        if (path == NobodyPath)
        {
            return ActorRefs.Nobody;
        }

        return ActorPath.TryParse(path, out _) ? Provider.ResolveActorRef(path) : throw new JsonException("An IActorRef must be the path of an actor.");
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, IActorRef value, JsonSerializerOptions options) => writer.WriteStringValue(GetPath(value));

    /// <inheritdoc/>
    public override IActorRef ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, IActorRef value, JsonSerializerOptions options) => writer.WritePropertyName(GetPath(value));

    private string GetPath(IActorRef actor) => actor is Nobody ? NobodyPath : actor.Path.ToSerializationFormatWithAddress(Provider.DefaultAddress);
}
