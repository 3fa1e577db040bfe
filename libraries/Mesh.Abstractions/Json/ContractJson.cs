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
    /// <summary>
    /// Cached by the application's configuration delegate, so that the nodes of a test share the serializer's type metadata.
    /// </summary>
    private static readonly ConditionalWeakTable<Action<JsonSerializerOptions>, JsonSerializerOptions> Configured = [];

    /// <summary>The default options.</summary>
    public static JsonSerializerOptions Options { get; } = Create(null);

    /// <summary>Returns the options with an application's configuration applied.</summary>
    /// <param name="configure">The configuration; null for none.</param>
    public static JsonSerializerOptions With(Action<JsonSerializerOptions>? configure) =>
        configure is null ? Options : Configured.GetValue(configure, static configure => Create(configure));

    /// <summary>Returns why options can't be used; null if they can.</summary>
    public static string? FaultOf(JsonSerializerOptions options) => options.ReferenceHandler is null
        ? null
        : "ConfigureJson sets a ReferenceHandler, which Mesh does not support, because objects would lose their members. Leave "
            + "ReferenceHandler null. To break a reference cycle, add [JsonIgnore] to one of the references, or replace that reference "
            + "with an id.";

    /// <summary>
    /// Options for reading JSON without the serializer, with its depth limit and comment handling. Otherwise state that it has written
    /// could not be read.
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
            // JSON objects are unordered: people, jq and databases sort members. The serializer then scans the whole of a polymorphic
            // object for its type discriminator, and so scans nested objects up to MaxDepth times: their depth multiplies the time to parse
            // a payload.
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

        options.Converters.Add(new JsonStringEnumConverter()); // the first converter for a type wins, so the application's take precedence

        // A generated context doesn't have all types.
        options.TypeInfoResolver = JsonTypeInfoResolver.Combine(options.TypeInfoResolver, known)
            .WithAddedModifier(ReadOnlyFields.Restore)
            .WithAddedModifier(InitialValues.Keep)
            .WithAddedModifier(DerivedTypes.Guard)
            .WithAddedModifier(HotReloadGuard.TrackIfReloadable);
        options.MakeReadOnly();
        return options;
    }

    /// <summary>
    /// By reflection, so that settings count which later versions of .NET add. A changed chain of resolvers is another resolver.
    /// </summary>
    private static bool DiffersInConvertersAndNamesAlone(JsonSerializerOptions options, JsonSerializerOptions defaults) =>
        typeof(JsonSerializerOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(setting => setting.CanWrite && setting.Name != nameof(JsonSerializerOptions.PropertyNamingPolicy))
            .All(setting => Equals(setting.GetValue(options), setting.GetValue(defaults)));
}
