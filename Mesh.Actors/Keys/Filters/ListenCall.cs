using System.Collections.Immutable;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>An HTTP caller's request to listen to a topic key, as the incoming filters see it.</summary>
internal sealed class ListenCall : MeshCall
{
    private bool _isAdmitted;

    private ListenCall(
        FilterChain filters, string topic, string key, ImmutableArray<object> attributes, CancellationToken cancellationToken)
        : base(method: null, attributes, arguments: [])
    {
        (Filters, Service, Key, CancellationToken) = (filters, topic, key, cancellationToken);
        (Kind, IsExternal) = (MeshCallKind.Listen, true);
    }

    private protected override FilterChain Filters { get; }

    /// <summary>Runs the filters.</summary>
    /// <exception cref="MeshException">A filter has refused the listener, or has not continued the call.</exception>
    public static async ValueTask AdmitAsync(
        FilterChain filters, string topic, string key, ImmutableArray<object> attributes, CancellationToken cancellationToken)
    {
        var call = new ListenCall(filters, topic, key, attributes, cancellationToken);
        await call.RunAsync().ConfigureAwait(false);
        if (!call._isAdmitted)
        {
            throw MeshException.Forbidden($"A filter did not allow listening to this key of the topic '{topic}'.");
        }
    }

    internal override ValueTask InvokeTargetAsync()
    {
        _isAdmitted = true;
        return default;
    }
}
