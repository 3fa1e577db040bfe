namespace Mesh.TypedServices;

/// <summary>Runs one method of a service. Prepared once, so that a call needs no reflection.</summary>
internal abstract class ServiceMethod(ContractMethod contract)
{
    public ContractMethod Contract => contract;

    public static ServiceMethod Of(ContractMethod method) => method.ResultType is { } result
        ? (ServiceMethod)Activator.CreateInstance(typeof(WithResult<>).MakeGenericType(result), method)!
        : new WithoutResult(method);

    /// <summary>Calls the method, and returns its result.</summary>
    /// <param name="service">The object that implements the contract.</param>
    /// <param name="arguments">All arguments by position, with room for the token.</param>
    /// <param name="format">The format of the result; null for JSON.</param>
    /// <param name="cancellation">The method's token.</param>
    public abstract ValueTask<ReadOnlyMemory<byte>> CallAsync(
        object service, object?[] arguments, MeshFormatAttribute? format, CancellationToken cancellation);

    private sealed class WithResult<T>(ContractMethod method) : ServiceMethod(method)
    {
        private readonly Func<object, object?[], CancellationToken, ValueTask<T>> _call = CompiledCall.Of<ValueTask<T>>(method);
        private readonly ValueJson<T> _json = new(method.Json);

        public override ValueTask<ReadOnlyMemory<byte>> CallAsync(
            object service, object?[] arguments, MeshFormatAttribute? format, CancellationToken cancellation)
        {
            var result = _call(service, arguments, cancellation);
            return result.IsCompletedSuccessfully ? new(Write(result.Result, format)) : WriteAsync(result, format);
        }

        private async ValueTask<ReadOnlyMemory<byte>> WriteAsync(ValueTask<T> result, MeshFormatAttribute? format) =>
            Write(await result.ConfigureAwait(false), format);

        private ReadOnlyMemory<byte> Write(T result, MeshFormatAttribute? format) =>
            format is null ? _json.Write(result, "the result") : FormattedScratch.Write(result, format);
    }

    private sealed class WithoutResult(ContractMethod method) : ServiceMethod(method)
    {
        private readonly Func<object, object?[], CancellationToken, ValueTask> _call = CompiledCall.Of<ValueTask>(method);

        public override async ValueTask<ReadOnlyMemory<byte>> CallAsync(
            object service, object?[] arguments, MeshFormatAttribute? format, CancellationToken cancellation)
        {
            await _call(service, arguments, cancellation).ConfigureAwait(false);
            return default;
        }
    }
}
