using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh;

/// <content>How JSON has the types of contracts and state.</content>
public sealed partial class MeshBuilder
{
    private Action<JsonSerializerOptions>? _configureJson;
    private Action<JsonSerializerOptions>? _configureAll;

    /// <summary>How JSON has the types of contracts and state.</summary>
    internal JsonSerializerOptions Json => ContractJson.With(_configureAll);

    /// <summary>The converter of this node's actor system; null without <c>ConfigureAkka</c>.</summary>
    internal ActorRefJsonConverter? ActorRefs { get; private set; }

    /// <summary>
    /// Configures the <c>System.Text.Json</c> options that Mesh uses, for example to add converters or source-generated contexts.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The options apply to the arguments and results of typed services, both between nodes and over HTTP. They also apply to stored state,
    /// messages, reminders and the OpenAPI document. All nodes and callers of a contract must use the same options, and so must every
    /// application that reads the stored data. Put the configuration into a method next to the contract, and call that method everywhere.
    /// </para>
    /// <para>
    /// The options do not apply to your application's own endpoints. For those endpoints, use <c>ConfigureHttpJsonOptions</c> of ASP.NET
    /// Core.
    /// </para>
    /// </remarks>
    /// <param name="configure">
    /// Changes the options, which start with the ASP.NET Core defaults. Mesh calls the delegate once. You can call this method before or
    /// after you add the services.
    /// </param>
    public MeshBuilder ConfigureJson(Action<JsonSerializerOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        _configureJson += configure;
        CombineJsonConfiguration();
        return this;
    }

    /// <summary>Takes over the JSON options, the context types, the filters, the routes and the allowed messages of another node, to call it.</summary>
    internal MeshBuilder AsCallerOf(MeshBuilder other)
    {
        (_configureAll, ActorRefs, Calls, Routes) = (other._configureAll, other.ActorRefs, other.Calls, other.Routes);
        (_transientEvents, IsCallerOnly) = (other._transientEvents, true);
        (_messageEntries, SystemName) = (other._messageEntries, other.SystemName);
        return this;
    }

    /// <summary>The application's own converter for actor references comes first, so it wins.</summary>
    private void CombineJsonConfiguration()
    {
        _configureAll = ActorRefs is { } converter ? _configureJson + (json => json.Converters.Add(converter)) : _configureJson;
        _read = null;
    }
}
