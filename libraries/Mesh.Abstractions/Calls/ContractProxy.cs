using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>
/// The proxy that a caller gets for a contract. It sends each call to one key of a service. Proxies are copied from a prototype, because
/// <see cref="DispatchProxy"/> is slow to create them.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it at run time.")]
internal class ContractProxy : DispatchProxy
{
    private FrozenDictionary<MethodInfo, ClientMethod> _methods = null!; // set in the prototype

    // Most proxies make one call, so a proxy keeps only the options that a caller can set.
    private TimeSpan? _deadline;
    private bool? _isIdempotent;
    private bool _isExternal;
    private string? _requestId;
    private RequestContext? _context;

    public ICallSender Sender { get; private set; } = null!;

    public string Service { get; private set; } = null!;

    public string Key { get; private set; } = null!;

    /// <summary>The context of a call that starts now.</summary>
    public RequestContext? CurrentContext => RequestContext.Merge(AmbientContext.Current, _context);

    private RequestOptions Options =>
        new() { Deadline = _deadline, Idempotent = _isIdempotent, RequestId = _requestId, IsExternal = _isExternal };

    /// <summary>Returns a proxy for a key.</summary>
    /// <param name="sender">Sends the calls.</param>
    /// <param name="service">The service's name; null for the name in the contract.</param>
    /// <param name="key">The key.</param>
    /// <param name="options">The settings of the calls.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract.</exception>
    public static T For<T>(ICallSender sender, string? service, string key, in RequestOptions options)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(key);
        var proxy = (ContractProxy)Prototypes<T>.ByJson.GetValue(sender.Json, CreatePrototype<T>).MemberwiseClone();
        (proxy.Sender, proxy.Service, proxy.Key, proxy._context) = (sender, service ?? proxy.Service, key, options.Context);
        (proxy._deadline, proxy._isIdempotent, proxy._requestId) = (options.Deadline, options.Idempotent, options.RequestId);
        proxy._isExternal = options.IsExternal;
        return (T)(object)proxy;
    }

    /// <summary>Sends a call.</summary>
    /// <param name="payload">The call.</param>
    /// <param name="isReadOnly">Whether the call changes nothing, so that it may be repeated.</param>
    /// <param name="context">The call's context.</param>
    /// <param name="attempts">Null unless a filter can repeat the call.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<RequestResult> SendAsync(
        byte[] payload, bool isReadOnly, RequestContext? context, CallAttempts? attempts, CancellationToken cancellationToken)
    {
        var options = isReadOnly ? Options with { IsReadOnly = true, Idempotent = true } : Options with { Attempts = attempts };
        return Sender.SendAsync(Service, Key, payload, options with { Context = context }, cancellationToken);
    }

    /// <summary>Requests the next page of a stream, or ends the stream. This is never repeated, because a page can be read only once.</summary>
    public ValueTask<RequestResult> ContinueAsync(
        string method, StreamRequest request, RequestContext? context, CancellationToken cancellationToken)
    {
        var options = Options with { IsReadOnly = true, Idempotent = false, RequestId = null, PinnedTo = request.Node, Context = context };
        return Sender.SendAsync(Service, Key, request.ToPayload(method), options, cancellationToken);
    }

    /// <inheritdoc/>
    public override string ToString() => NameSyntax.DescribeKey(Service, Key);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Sender.Call(_methods[targetMethod!], this, args!);

    private static ContractProxy CreatePrototype<T>(JsonSerializerOptions json)
        where T : class
    {
        var (contract, errors) = ServiceContract.Of(typeof(T), json);
        if (contract is null)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, errors), nameof(T));
        }

        var proxy = (ContractProxy)(object)Create<T, ContractProxy>();
        proxy.Service = contract.Name;
        proxy._methods = contract.Methods.ToFrozenDictionary(method => method.Info, ClientMethod.Of);
        return proxy;
    }

    private static class Prototypes<T>
        where T : class
    {
        public static readonly ConditionalWeakTable<JsonSerializerOptions, ContractProxy> ByJson = [];
    }
}
