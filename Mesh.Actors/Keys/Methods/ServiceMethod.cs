using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Invokes one method of a service, and serializes its result. Prepared once, so that a call needs no reflection.</summary>
/// <remarks>
/// <see cref="InvokeAsync"/> and <see cref="SerializeResult"/> are separate steps, for code that inspects or replaces the result between
/// them. They box a result of a value type. <see cref="InvokeAndSerializeAsync"/> runs the same two steps without boxing.
/// </remarks>
internal abstract class ServiceMethod
{
    public static ServiceMethod Create(ContractMethod method) => method.ResultType is { } resultType
        ? (ServiceMethod)Activator.CreateInstance(typeof(WithResult<>).MakeGenericType(resultType), method)!
        : new WithoutResult(method);

    /// <summary>Invokes the method. Returns its result, or null if the method has none.</summary>
    /// <param name="service">The object that implements the contract.</param>
    /// <param name="arguments">The arguments by position. The element at the token's position is ignored.</param>
    /// <param name="cancellationToken">The method's token.</param>
    public abstract ValueTask<object?> InvokeAsync(object service, object?[] arguments, CancellationToken cancellationToken);

    /// <summary>Serializes a result of the method. Returns no bytes if the method has no result.</summary>
    /// <param name="result">A value of the method's result type.</param>
    /// <param name="format">The format of the result; null for JSON.</param>
    public abstract ReadOnlyMemory<byte> SerializeResult(object? result, MeshFormatAttribute? format);

    /// <summary>Invokes the method, and serializes its result.</summary>
    public abstract ValueTask<ReadOnlyMemory<byte>> InvokeAndSerializeAsync(
        object service, object?[] arguments, MeshFormatAttribute? format, CancellationToken cancellationToken);

    private sealed class WithResult<T>(ContractMethod method) : ServiceMethod
    {
        private readonly MethodInvoker<ValueTask<T>> _invoke = CompiledCall.Compile<ValueTask<T>>(method);
        private readonly ValueJson<T> _json = new(method.Json);

        public override async ValueTask<object?> InvokeAsync(object service, object?[] arguments, CancellationToken cancellationToken) =>
            await _invoke(service, arguments, cancellationToken).ConfigureAwait(false);

        public override ReadOnlyMemory<byte> SerializeResult(object? result, MeshFormatAttribute? format) => Serialize((T)result!, format);

        public override ValueTask<ReadOnlyMemory<byte>> InvokeAndSerializeAsync(
            object service, object?[] arguments, MeshFormatAttribute? format, CancellationToken cancellationToken)
        {
            var result = _invoke(service, arguments, cancellationToken);
            return result.IsCompletedSuccessfully ? new(Serialize(result.Result, format)) : SerializeAsync(result, format);
        }

        private async ValueTask<ReadOnlyMemory<byte>> SerializeAsync(ValueTask<T> result, MeshFormatAttribute? format) =>
            Serialize(await result.ConfigureAwait(false), format);

        private ReadOnlyMemory<byte> Serialize(T result, MeshFormatAttribute? format) =>
            format is null ? _json.Write(result, "the result") : FormattedScratch.Write(result, format);
    }

    private sealed class WithoutResult(ContractMethod method) : ServiceMethod
    {
        private readonly MethodInvoker<ValueTask> _invoke = CompiledCall.Compile<ValueTask>(method);

        public override async ValueTask<object?> InvokeAsync(object service, object?[] arguments, CancellationToken cancellationToken)
        {
            await _invoke(service, arguments, cancellationToken).ConfigureAwait(false);
            return null;
        }

        public override ReadOnlyMemory<byte> SerializeResult(object? result, MeshFormatAttribute? format) => default;

        public override ValueTask<ReadOnlyMemory<byte>> InvokeAndSerializeAsync(
            object service, object?[] arguments, MeshFormatAttribute? format, CancellationToken cancellationToken)
        {
            var running = _invoke(service, arguments, cancellationToken);
            if (!running.IsCompletedSuccessfully)
            {
                return CompleteAsync(running);
            }

            running.GetAwaiter().GetResult(); // releases a pooled task
            return default;
        }

        private static async ValueTask<ReadOnlyMemory<byte>> CompleteAsync(ValueTask running)
        {
            await running.ConfigureAwait(false);
            return default;
        }
    }
}
