using System.Collections.Immutable;
using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Shows the exception of a stream to the incoming filters, so that they can log it or replace it.</summary>
/// <remarks>An iterator runs only after the filters have returned. They therefore run again, with a <c>next</c> that only throws.</remarks>
internal sealed class FailedStreamCall : MeshCall
{
    private Exception _failure = null!;
    private bool _hasThrown;

    public FailedStreamCall(FilterChain filters, ContractMethod method, ImmutableArray<object> attributes, object?[] arguments, in Request request)
        : base(method, attributes, [.. arguments]) // a copy, because the first run of the filters can replace arguments
    {
        (Filters, Service, Key, IsExternal) = (filters, request.Service, request.Key ?? "", request.IsExternal);
        (Kind, IsOperator) = (MeshCallKind.Stream, OperatorContext.IsIn(request.Context));
    }

    private protected override FilterChain Filters { get; }

    /// <summary>Returns the exception that ends the stream. A filter cannot hide the failure, because items would be missing.</summary>
    public async ValueTask<Exception> FilterAsync(Exception failure)
    {
        _failure = failure;
        try
        {
            await RunAsync().ConfigureAwait(false);
            return failure;
        }
        catch (Exception replacement) // filters may throw anything
        {
            return _hasThrown ? replacement : failure;
        }
    }

    internal override ValueTask InvokeTargetAsync()
    {
        _hasThrown = true;
        ExceptionDispatchInfo.Throw(_failure);
        return default;
    }
}
