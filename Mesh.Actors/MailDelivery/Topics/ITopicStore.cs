using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>What topics need of the place where their node keeps state.</summary>
internal interface ITopicStore
{
    /// <summary>The node's topics.</summary>
    NodeTopics Topics { get; }

    /// <summary>The open store, if there is one.</summary>
    StateStore Store { get; }

    /// <summary>The clock of requests.</summary>
    TimeProvider Clock { get; }

    /// <summary>The node's log.</summary>
    ThrottledLog Log { get; }

    /// <summary>The largest payload of a request and of a reply.</summary>
    int MaxPayloadBytes { get; }

    /// <summary>Returns why a service cannot receive stored messages, or null.</summary>
    string? ValidateReceiver(string service);

    /// <summary>Records that the store could not be reached for a service.</summary>
    void OnNotReached(string service, string reason);
}
