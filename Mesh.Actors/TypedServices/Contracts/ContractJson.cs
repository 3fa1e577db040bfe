using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>The JSON of arguments, results and state: the same between nodes, over HTTP and in stores.</summary>
internal static class ContractJson
{
    /// <summary>By what a program has added, so that the nodes of a test share what the serializer knows of their types.</summary>
    private static readonly ConditionalWeakTable<Action<JsonSerializerOptions>, JsonSerializerOptions> Configured = [];

    /// <summary>What a program has that adds nothing of its own.</summary>
    public static JsonSerializerOptions Options { get; } = Create(null);

    /// <summary>Returns the options with what a program adds.</summary>
    /// <param name="configure">Adds it; null for nothing.</param>
    public static JsonSerializerOptions With(Action<JsonSerializerOptions>? configure) =>
        configure is null ? Options : Configured.GetValue(configure, static configure => Create(configure));

    /// <summary>Returns why options can't be used; null if they can.</summary>
    public static string? FaultOf(JsonSerializerOptions options) => options.ReferenceHandler is null
        ? null
        : "ConfigureJson sets a ReferenceHandler, by which objects would come back without members; leave it null, and let one of two objects that "
            + "refer to each other have [JsonIgnore] there, or the other's id.";

    /// <summary>Returns what the serializer knows of a type.</summary>
    public static JsonTypeInfo<T> TypeOf<T>(this JsonSerializerOptions options) => (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T));

    /// <summary>
    /// How to read JSON without the serializer: as deep as it does, and with comments if it takes them. Otherwise state that it has written could not be read.
    /// </summary>
    public static JsonDocumentOptions Reading(this JsonSerializerOptions options) => new()
    {
        MaxDepth = options.MaxDepth,
        AllowTrailingCommas = options.AllowTrailingCommas,
        CommentHandling = options.ReadCommentHandling,
    };

    /// <summary>What ASP.NET Core does by default, but enumeration values have their names: numbers change too easily.</summary>
    private static JsonSerializerOptions Create(Action<JsonSerializerOptions>? configure)
    {
        var known = new DefaultJsonTypeInfoResolver();
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            // JSON objects have no order: people, jq and databases sort members. The serializer then looks for the name of a type in all of an object
            // that may have one, and so up to MaxDepth times at what is nested in others: their depth multiplies the time of a request's payload.
            AllowOutOfOrderMetadataProperties = true,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, // it is never written into HTML, and people read it
            TypeInfoResolver = known,
        };
        var defaults = new JsonSerializerOptions(options);
        configure?.Invoke(options);
        if (known.Modifiers.Count == 0 && (configure is null || DiffersInConvertersAndNamesAlone(options, defaults)))
        {
            JsonCodecs.Allow(options);
        }

        options.Converters.Add(new JsonStringEnumConverter()); // the first converter of a type counts: a program's own is before it
        options.TypeInfoResolver = JsonTypeInfoResolver.Combine(options.TypeInfoResolver, known) // a generated context doesn't have all types
            .WithAddedModifier(InitialValues.Keep)
            .WithAddedModifier(DerivedTypes.Guard);
        options.MakeReadOnly();
        return options;
    }

    /// <summary>By reflection, so that settings count which later versions of .NET add. A changed chain of resolvers is another resolver.</summary>
    private static bool DiffersInConvertersAndNamesAlone(JsonSerializerOptions options, JsonSerializerOptions defaults) =>
        typeof(JsonSerializerOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(setting => setting.CanWrite && setting.Name != nameof(JsonSerializerOptions.PropertyNamingPolicy))
            .All(setting => Equals(setting.GetValue(options), setting.GetValue(defaults)));
}
