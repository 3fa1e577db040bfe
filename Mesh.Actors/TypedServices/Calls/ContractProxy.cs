using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Mesh.Services;

namespace Mesh.TypedServices;

/// <summary>
/// The proxy that a caller gets for a contract: it sends each call to the service of one key. Copied from a prototype, because
/// <see cref="DispatchProxy"/> takes long to create one.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it when it runs.")]
internal class ContractProxy : DispatchProxy
{
    private ServiceContract _contract = null!; // these two are set in the prototype
    private FrozenDictionary<MethodInfo, ClientMethod> _methods = null!;
    private TypedClient _client = null!; // these are set in each copy
    private string _key = null!;
    private RequestOptions _options;
    private RequestMesh? _caller;

    /// <summary>Creates the prototype of a contract.</summary>
    public static ContractProxy Prototype<T>(ServiceContract contract)
        where T : class
    {
        var proxy = (ContractProxy)(object)Create<T, ContractProxy>();
        proxy._contract = contract;
        proxy._methods = contract.Methods.ToFrozenDictionary(method => method.Info, ClientMethod.Of);
        return proxy;
    }

    /// <summary>Returns a proxy for a key.</summary>
    /// <param name="client">Sends the calls.</param>
    /// <param name="key">The key.</param>
    /// <param name="options">Settings of the calls.</param>
    /// <param name="caller">The calling service's request context; null for other callers.</param>
    public ContractProxy For(TypedClient client, string key, in RequestOptions options, RequestMesh? caller)
    {
        var proxy = (ContractProxy)MemberwiseClone();
        (proxy._client, proxy._key, proxy._options, proxy._caller) = (client, key, options, caller);
        return proxy;
    }

    /// <summary>Sends a call to the service and the key.</summary>
    /// <param name="payload">The call.</param>
    /// <param name="isReadOnly">Whether it changes nothing, so that it may be repeated.</param>
    /// <param name="cancellation">Ends the call.</param>
    public ValueTask<RequestResult> SendAsync(byte[] payload, bool isReadOnly, CancellationToken cancellation) =>
        SendAsync(payload, isReadOnly ? _options with { IsReadOnly = true, Idempotent = true } : _options, cancellation);

    /// <summary>Asks for the next part of a stream, or ends it. That is never repeated: each call returns something else.</summary>
    /// <param name="method">The method that returns the stream.</param>
    /// <param name="request">What is asked.</param>
    /// <param name="cancellation">Ends the call.</param>
    public ValueTask<RequestResult> ContinueAsync(string method, StreamRequest request, CancellationToken cancellation) => SendAsync(
        request.ToPayload(method),
        _options with { IsReadOnly = true, Idempotent = false, RequestId = null, PinnedTo = request.Node },
        cancellation);

    /// <inheritdoc/>
    public override string ToString() => CallCycle.NameOf(_contract.Name, _key);

    private ValueTask<RequestResult> SendAsync(byte[] payload, in RequestOptions options, CancellationToken cancellation) =>
        _client.SendAsync(_contract.Name, _key, payload, options, _caller, cancellation);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _methods[targetMethod!].Call(this, args!);
}
