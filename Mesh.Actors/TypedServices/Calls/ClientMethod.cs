using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>Sends the calls of one method. Prepared once; what it returns is the task that the method's caller awaits.</summary>
internal abstract class ClientMethod(ContractMethod method)
{
    private readonly byte[] _head =
        method.Format is null ? TypedCall.ToPayload(method.Name, default) : TypedCall.ToHead(method.Name, method.Format);

    public static ClientMethod Of(ContractMethod method) => method.ResultType is { } result
        ? (ClientMethod)Activator.CreateInstance(
            (method.IsStream ? typeof(WithStream<>) : typeof(WithResult<>)).MakeGenericType(result), method)!
        : new WithoutResult(method);

    /// <summary>Sends a call.</summary>
    /// <param name="proxy">The service and the key.</param>
    /// <param name="arguments">All arguments of the method, by position.</param>
    public abstract object Call(ContractProxy proxy, object?[] arguments);

    private ValueTask<RequestResult> SendAsync(ContractProxy proxy, object?[] arguments, CancellationToken cancellation) =>
        proxy.SendAsync(
            method.Format is null ? method.Arguments.Write(_head, arguments) : FormattedScratch.Write(method, _head, arguments),
            method.IsReadOnly,
            cancellation);

    /// <summary>Returns the exception for a call that ended without a result.</summary>
    private Exception FaultOf(ContractProxy proxy, CancellationToken cancellation, in RequestResult result)
    {
        var error = MeshException.Of(NameOf(proxy), result);
        return result.Reason == Reason.Cancelled && cancellation.IsCancellationRequested
            ? new OperationCanceledException(error.Message, error, cancellation)
            : error;
    }

    private CancellationToken TokenOf(object?[] arguments) =>
        method.Cancellation >= 0 ? (CancellationToken)arguments[method.Cancellation]! : default;

    /// <param name="proxy">The service and the key.</param>
    /// <param name="result">The reply.</param>
    /// <param name="json">The JSON codec of the result.</param>
    /// <param name="read">Reads it in the format of the contract.</param>
    private T Read<T>(
        ContractProxy proxy, in RequestResult result, ValueJson<T> json, Func<ReadOnlyMemory<byte>, MeshFormatAttribute, T> read)
    {
        try
        {
            return method.Format is null ? json.Read(result.Payload.Span) : read(result.Payload, method.Format);
        }
        catch (Exception fault) when (fault is JsonException or NotSupportedException or FormatException)
        {
            throw MeshException.Unreadable(NameOf(proxy), fault);
        }
    }

    private string NameOf(ContractProxy proxy) => $"{proxy}/{method.Name}";

    private sealed class WithResult<T>(ContractMethod method) : ClientMethod(method)
    {
        private readonly bool _returnsTask = method.ReturnsTask;
        private readonly ValueJson<T> _json = new(method.Json);

        public override object Call(ContractProxy proxy, object?[] arguments)
        {
            var result = CallAsync(proxy, arguments);
            return _returnsTask ? result.AsTask() : result;
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))] // callers await a ValueTask once, and so it can be pooled
        private async ValueTask<T> CallAsync(ContractProxy proxy, object?[] arguments)
        {
            var result = await SendAsync(proxy, arguments, TokenOf(arguments)).ConfigureAwait(false);
            if (!result.IsReplied)
            {
                throw FaultOf(proxy, TokenOf(arguments), result);
            }

            return Read(proxy, result, _json, static (bytes, format) => format.Read<T>(bytes));
        }
    }

    private sealed class WithoutResult(ContractMethod method) : ClientMethod(method)
    {
        private readonly bool _returnsTask = method.ReturnsTask;

        public override object Call(ContractProxy proxy, object?[] arguments)
        {
            var end = CallAsync(proxy, arguments);
            return _returnsTask ? end.AsTask() : end;
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        private async ValueTask CallAsync(ContractProxy proxy, object?[] arguments)
        {
            var result = await SendAsync(proxy, arguments, TokenOf(arguments)).ConfigureAwait(false);
            if (!result.IsReplied)
            {
                throw FaultOf(proxy, TokenOf(arguments), result);
            }
        }
    }

    private sealed class WithStream<T>(ContractMethod method) : ClientMethod(method)
    {
        private readonly string _name = method.Name;
        private readonly ValueJson<StreamPage<T>> _json = new(method.Json);

        public override object Call(ContractProxy proxy, object?[] arguments) => ReadAsync(proxy, arguments);

        /// <summary>Asks for a part when the caller has taken all items of the one before.</summary>
        private async IAsyncEnumerable<T> ReadAsync(
            ContractProxy proxy, object?[] arguments, [EnumeratorCancellation] CancellationToken cancellation = default)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(TokenOf(arguments), cancellation);
            string? next = null;
            var result = await SendAsync(proxy, arguments, either.Token).ConfigureAwait(false);
            try
            {
                while (true)
                {
                    if (!result.IsReplied)
                    {
                        throw FaultOf(proxy, either.Token, result);
                    }

                    var page = Read(proxy, result, _json, StreamPage.Read<T>);
                    next = page.Next;
                    foreach (var item in page.Items)
                    {
                        yield return item;
                    }

                    if (next is null)
                    {
                        break;
                    }

                    result = await proxy.ContinueAsync(_name, new(next, IsStop: false), either.Token).ConfigureAwait(false);
                }
            }
            finally
            {
                if (next is not null)
                {
                    _ = StopAsync(proxy, next); // nobody waits for it: a stream that is not read ends by itself, too
                }
            }
        }

        private async Task StopAsync(ContractProxy proxy, string id) =>
            await proxy.ContinueAsync(_name, new(id, IsStop: true), CancellationToken.None).ConfigureAwait(false);
    }
}
