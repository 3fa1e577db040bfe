using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Opens the streams of one method of a service. Prepared once.</summary>
internal abstract class StreamMethod
{
    public static StreamMethod Create(ContractMethod method) =>
        (StreamMethod)Activator.CreateInstance(typeof(Items<>).MakeGenericType(method.ResultType!), method)!;

    /// <summary>Invokes the method, and returns its <see cref="IAsyncEnumerable{T}"/>. No item is produced yet.</summary>
    /// <param name="service">The object that implements the contract.</param>
    /// <param name="arguments">The arguments by position. The element at the token's position is ignored.</param>
    /// <param name="cancellationToken">The method's token.</param>
    public abstract object Invoke(object service, object?[] arguments, CancellationToken cancellationToken);

    /// <summary>Prepares the items for reading.</summary>
    /// <param name="items">An <see cref="IAsyncEnumerable{T}"/> of the method's item type.</param>
    /// <param name="end">The source of the method's token.</param>
    /// <param name="release">Called when the stream has ended.</param>
    /// <param name="clock">The clock of the requests' deadlines.</param>
    /// <param name="format">The format of the items; null for JSON.</param>
    public abstract OpenStream Open(
        object items, CancellationTokenSource end, Func<ValueTask> release, TimeProvider clock, MeshFormatAttribute? format);

    private sealed class Items<T>(ContractMethod method) : StreamMethod
    {
        private readonly MethodInvoker<IAsyncEnumerable<T>> _invoke = CompiledCall.Compile<IAsyncEnumerable<T>>(method);
        private readonly ValueJson<T> _json = new(method.Json);

        public override object Invoke(object service, object?[] arguments, CancellationToken cancellationToken) =>
            _invoke(service, arguments, cancellationToken);

        public override OpenStream Open(
            object items, CancellationTokenSource end, Func<ValueTask> release, TimeProvider clock, MeshFormatAttribute? format) =>
            new OpenStream<T>((IAsyncEnumerable<T>)items, end, release, clock, _json, format);
    }
}
