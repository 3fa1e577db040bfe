using System.Runtime.CompilerServices;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>Sends the calls of one method, and reads their results. Prepared once, so that a call needs no reflection.</summary>
internal abstract class ClientMethod(ContractMethod method)
{
    private readonly byte[] _jsonHead = TypedCall.ToPayload(method.Name, default);
    private readonly byte[]? _formattedHead = method.Format is null ? null : TypedCall.ToHead(method.Name, method.Format);

    private ContractMethod Method => method;

    public static ClientMethod Of(ContractMethod method) => method.ResultType is { } result
        ? (ClientMethod)Activator.CreateInstance(
            (method.IsStream ? typeof(WithStream<>) : typeof(WithResult<>)).MakeGenericType(result), method)!
        : new WithoutResult(method);

    /// <summary>Starts a call. Returns what the contract's method returns: a task or a stream.</summary>
    /// <param name="proxy">The service and the key.</param>
    /// <param name="arguments">All arguments of the method, by position.</param>
    public abstract object Call(ContractProxy proxy, object?[] arguments);

    /// <summary>Returns the method's name and its arguments as JSON, whatever the format of the contract is.</summary>
    public (string Method, byte[] Arguments) ToJson(object?[] arguments) => (method.Name, method.Arguments.Write([], arguments));

    private MeshFormatAttribute? GetFormat(ContractProxy proxy) => method.Format is { } format && proxy.Sender.SupportsFormats ? format : null;

    private ValueTask<RequestResult> SendAsync(
        ContractProxy proxy, object?[] arguments, RequestContext? context, CallAttempts? attempts, CancellationToken cancellationToken)
    {
        var payload = GetFormat(proxy) is null
            ? method.Arguments.Write(_jsonHead, arguments)
            : FormattedScratch.Write(method, _formattedHead, arguments);
        return proxy.SendAsync(payload, method.IsReadOnly, context, attempts, cancellationToken);
    }

    /// <summary>Returns the exception for a call that ended without a result.</summary>
    private Exception CreateException(ContractProxy proxy, in RequestResult result, CancellationToken cancellationToken)
    {
        var exception = MeshException.Of(Describe(proxy), result, method.Json);
        return result.Reason == Reason.Cancelled && cancellationToken.IsCancellationRequested
            ? new OperationCanceledException(exception.Message, exception, cancellationToken)
            : exception;
    }

    private CancellationToken GetToken(object?[] arguments) =>
        method.Cancellation >= 0 ? (CancellationToken)arguments[method.Cancellation]! : default;

    /// <param name="proxy">The service and the key.</param>
    /// <param name="result">The reply.</param>
    /// <param name="json">The JSON codec of the result.</param>
    /// <param name="readFormatted">Reads the result in the format of the contract.</param>
    private T Read<T>(
        ContractProxy proxy, in RequestResult result, ValueJson<T> json, Func<ReadOnlyMemory<byte>, MeshFormatAttribute, T> readFormatted)
    {
        try
        {
            return GetFormat(proxy) is { } format ? readFormatted(result.Payload, format) : json.ReadChecked(result.Payload);
        }
        catch (Exception exception) when (InvalidValue.Caused(exception))
        {
            throw MeshException.Unreadable(Describe(proxy), exception);
        }
    }

    private string Describe(ContractProxy proxy) => $"{proxy}/{method.Name}";

    private sealed class WithResult<T>(ContractMethod method) : ClientMethod(method)
    {
        private readonly ValueJson<T> _json = new(method.Json);

        public override object Call(ContractProxy proxy, object?[] arguments)
        {
            var result = proxy.Sender.Filters is null ? CallAsync(proxy, arguments, proxy.CurrentContext) : FilterAsync(proxy, arguments);
            return Method.ReturnsTask ? result.AsTask() : result;
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))] // callers await a ValueTask once, so it can be pooled
        private async ValueTask<T> CallAsync(
            ContractProxy proxy, object?[] arguments, RequestContext? context, CallAttempts? attempts = null)
        {
            var result = await SendAsync(proxy, arguments, context, attempts, GetToken(arguments)).ConfigureAwait(false);
            if (!result.IsReplied)
            {
                throw CreateException(proxy, result, GetToken(arguments));
            }

            return Read(proxy, result, _json, static (bytes, format) => format.Read<T>(bytes));
        }

        private async ValueTask<T> FilterAsync(ContractProxy proxy, object?[] arguments)
        {
            var call = new OutgoingCall(proxy, Method, arguments, SendFilteredAsync, GetToken(arguments));
            await call.SendAsync().ConfigureAwait(false);
            return (T)call.GetCheckedResult(typeof(T), call.HasSucceeded)!;

            async ValueTask SendFilteredAsync(OutgoingCall filtered) =>
                filtered.Result = await CallAsync(proxy, arguments, filtered.Context, filtered.Attempts).ConfigureAwait(false);
        }
    }

    private sealed class WithoutResult(ContractMethod method) : ClientMethod(method)
    {
        public override object Call(ContractProxy proxy, object?[] arguments)
        {
            var end = proxy.Sender.Filters is null ? CallAsync(proxy, arguments, proxy.CurrentContext) : FilterAsync(proxy, arguments);
            return Method.ReturnsTask ? end.AsTask() : end;
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        private async ValueTask CallAsync(
            ContractProxy proxy, object?[] arguments, RequestContext? context, CallAttempts? attempts = null)
        {
            var result = await SendAsync(proxy, arguments, context, attempts, GetToken(arguments)).ConfigureAwait(false);
            if (!result.IsReplied)
            {
                throw CreateException(proxy, result, GetToken(arguments));
            }
        }

        private ValueTask FilterAsync(ContractProxy proxy, object?[] arguments) => new OutgoingCall(
            proxy, Method, arguments, call => CallAsync(proxy, arguments, call.Context, call.Attempts), GetToken(arguments)).SendAsync();
    }

    private sealed class WithStream<T>(ContractMethod method) : ClientMethod(method)
    {
        private readonly ValueJson<StreamPage<T>> _json = new(method.Json);

        public override object Call(ContractProxy proxy, object?[] arguments) => ReadAsync(proxy, arguments);

        /// <summary>Requests a page when the caller has taken all items of the previous page.</summary>
        private async IAsyncEnumerable<T> ReadAsync(
            ContractProxy proxy, object?[] arguments, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(GetToken(arguments), cancellationToken);
            var context = proxy.CurrentContext;
            StreamPage<T>? page = null;
            try
            {
                if (proxy.Sender.Filters is null)
                {
                    await OpenAsync().ConfigureAwait(false);
                }
                else
                {
                    await new OutgoingCall(proxy, Method, arguments, OpenFilteredAsync, linked.Token).SendAsync().ConfigureAwait(false);
                }

                while (page is not null)
                {
                    foreach (var item in page.Items)
                    {
                        yield return item;
                    }

                    if (page.Next is null)
                    {
                        break;
                    }

                    var next = proxy.ContinueAsync(Method.Name, new(page.Next, IsStop: false), context, linked.Token);
                    page = ReadPage(proxy, await next.ConfigureAwait(false), linked.Token);
                }
            }
            finally
            {
                if (page?.Next is { } unread)
                {
                    _ = StopAsync(proxy, unread, context); // not awaited, because a stream that is not read also ends by itself
                }
            }

            async ValueTask OpenAsync() => page = ReadPage(
                proxy, await SendAsync(proxy, arguments, context, attempts: null, linked.Token).ConfigureAwait(false), linked.Token);

            ValueTask OpenFilteredAsync(OutgoingCall call)
            {
                context = call.Context;
                return OpenAsync();
            }
        }

        private StreamPage<T> ReadPage(ContractProxy proxy, in RequestResult result, CancellationToken cancellationToken) =>
            result.IsReplied ? Read(proxy, result, _json, StreamPage.Read<T>) : throw CreateException(proxy, result, cancellationToken);

        private async Task StopAsync(ContractProxy proxy, string id, RequestContext? context) =>
            await proxy.ContinueAsync(Method.Name, new(id, IsStop: true), context, CancellationToken.None).ConfigureAwait(false);
    }
}
