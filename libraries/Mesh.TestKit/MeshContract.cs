using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// Describes the parts of a contract that are sent between nodes and stored in messages and reminders: its names, and the JSON schemas of
/// its types.
/// </summary>
public static class MeshContract
{
    private static readonly JsonSerializerOptions Readable = new(ContractJson.Options) { WriteIndented = true, NewLine = "\n" };

    /// <summary>
    /// Describes a contract as JSON. Compare the result with a saved copy (a snapshot test) to detect breaking changes, such as a renamed
    /// method, parameter or member.
    /// </summary>
    /// <typeparam name="T">The contract.</typeparam>
    /// <returns>Indented JSON.</returns>
    /// <exception cref="ArgumentException">The interface is not a valid contract. The message lists all errors.</exception>
    public static string Describe<T>()
        where T : class => Describe(Of<T>());

    /// <inheritdoc cref="Describe{T}()"/>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    public static string Describe<T>(Action<JsonSerializerOptions> configureJson)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(configureJson);
        return Describe(Of<T>(ContractJson.With(configureJson)));
    }

    private static string Describe(ServiceContract contract)
    {
        var schemas = new JsonSerializerOptions(contract.Json) { NumberHandling = JsonNumberHandling.Strict };
        var methods = new JsonObject(
            contract.Methods.Select(method => KeyValuePair.Create(method.Name, (JsonNode?)Describe(method, schemas))));
        var described = new JsonObject { ["service"] = contract.Name };
        if (contract.Methods[0].Format is { } format)
        {
            described["format"] = format.Name;
        }

        described["methods"] = methods;
        return described.ToJsonString(Readable);
    }

    /// <summary>Reads a contract.</summary>
    /// <exception cref="ArgumentException">The interface is no contract; lists every fault.</exception>
    internal static ServiceContract Of<T>(JsonSerializerOptions? json = null)
        where T : class
    {
        var (contract, faults) = ServiceContract.Of(typeof(T), json);
        return contract ?? throw new ArgumentException(string.Join(Environment.NewLine, faults));
    }

    private static JsonObject Describe(ContractMethod method, JsonSerializerOptions schemas)
    {
        var described = new JsonObject
        {
            ["parameters"] = new JsonObject(
                method.Parameters.Select(parameter => KeyValuePair.Create(parameter.Name, (JsonNode?)SchemaOf(parameter.Type, schemas)))),
        };
        if (method.ResultType is { } result)
        {
            described["result"] = SchemaOf(result, schemas);
        }

        if (method.On is { } on)
        {
            described[on.ByRequest ? "onRequest" : "on"] = on.Topic.Name;
        }

        if (method.Names.Length > 1)
        {
            described["otherNames"] = new JsonArray([.. method.Names.Skip(1).Select(name => JsonValue.Create(name))]);
        }

        return described;
    }

    private static JsonNode SchemaOf(Type type, JsonSerializerOptions schemas) =>
        schemas.GetJsonSchemaAsNode(type, new() { TreatNullObliviousAsNonNullable = true });
}
