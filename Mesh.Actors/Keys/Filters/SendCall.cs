using System.Collections.Immutable;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A message from outside a key, as a policy sees it before the message is stored.</summary>
internal sealed class SendCall : MeshCall
{
    private readonly RequestContext? _context;

    public SendCall(
        FilterChain authorization, string service, string key, (ContractMethod Method, object?[] Arguments) call,
        ImmutableArray<object> attributes, RequestContext? context)
        : base(call.Method, attributes, call.Arguments)
    {
        (Filters, Service, Key, _context) = (authorization, service, key, context);
        (Kind, IsOperator) = (MeshCallKind.Message, OperatorContext.IsIn(context));
    }

    /// <summary>Whether the receiver's node checks the message too, so that this process need not know its policies.</summary>
    public bool IsCheckedOnDelivery { get; init; }

    private protected override FilterChain Filters { get; }

    /// <exception cref="MeshException">The message's user fails a policy.</exception>
    public async ValueTask AuthorizeAsync()
    {
        AmbientContext.Hide();
        var context = AmbientContext.Begin(_context);
        try
        {
            await RunAsync().ConfigureAwait(false);
        }
        finally
        {
            context?.End();
        }
    }

    internal override ValueTask InvokeTargetAsync() => default;
}
