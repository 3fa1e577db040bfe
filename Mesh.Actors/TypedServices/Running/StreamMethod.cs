namespace Mesh.TypedServices;

/// <summary>Opens the streams of one method of a service. Prepared once.</summary>
internal abstract class StreamMethod
{
    public static StreamMethod Create(ContractMethod method) =>
        (StreamMethod)Activator.CreateInstance(typeof(Items<>).MakeGenericType(method.ResultType!), method)!;

    /// <summary>Invokes the method. No item is produced yet.</summary>
    /// <param name="service">The object that implements the contract.</param>
    /// <param name="arguments">The arguments by position. The element at the token's position is ignored.</param>
    /// <param name="release">Called when the stream has ended.</param>
    /// <param name="clock">The clock of the service.</param>
    /// <param name="format">The format of the items; null for JSON.</param>
    public abstract OpenStream Open(
        object service, object?[] arguments, Func<ValueTask> release, TimeProvider clock, MeshFormatAttribute? format);

    private sealed class Items<T>(ContractMethod method) : StreamMethod
    {
        private readonly MethodInvoker<IAsyncEnumerable<T>> _invoke = CompiledCall.Compile<IAsyncEnumerable<T>>(method);
        private readonly ValueJson<T> _json = new(method.Json);

        public override OpenStream Open(
            object service, object?[] arguments, Func<ValueTask> release, TimeProvider clock, MeshFormatAttribute? format)
        {
            var end = new CancellationTokenSource(); // has no timer, and nothing to free
            return new OpenStream<T>(_invoke(service, arguments, end.Token), end, release, clock, _json, format);
        }
    }
}
