using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh;

/// <content>How JSON has the types of contracts and state.</content>
public sealed partial class MeshBuilder
{
    private Action<JsonSerializerOptions>? _configureJson;

    /// <summary>How JSON has the types of contracts and state.</summary>
    internal JsonSerializerOptions Json => ContractJson.With(_configureJson);

    /// <summary>
    /// Adds converters of types that <c>System.Text.Json</c> doesn't know, generated contexts, and what else a program wants of its JSON.
    /// </summary>
    /// <remarks>
    /// <para>
    /// It counts for arguments and results of typed services, between nodes and over HTTP, for stored state, messages and reminders, and for the
    /// OpenAPI document. So all nodes and callers of a contract need the same, and so does each program that reads what is stored:
    /// put it into a method beside the contract, and call that everywhere.
    /// </para>
    /// <para>
    /// Not for the application's own endpoints, for which ASP.NET Core has <c>ConfigureHttpJsonOptions</c>.
    /// </para>
    /// </remarks>
    /// <param name="configure">
    /// Changes the options, which begin as those of ASP.NET Core. Called once. It may be given before or after the services are added.
    /// </param>
    public MeshBuilder ConfigureJson(Action<JsonSerializerOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        _configureJson += configure;
        _read = null;
        return this;
    }

    /// <summary>Takes over the JSON of another node: for one that calls its services.</summary>
    internal MeshBuilder WithJsonOf(MeshBuilder other)
    {
        _configureJson = other._configureJson;
        return this;
    }
}
