using Mesh.Benchmarks.Contenders.Outbox;
using Microsoft.Extensions.DependencyInjection;
using Wolverine.EntityFrameworkCore.Internals;
using Wolverine.Persistence;
using Wolverine.Runtime;
using Wolverine.Runtime.Handlers;

namespace Mesh.Benchmarks.Wolverine;

/// <summary>Has the steps that Wolverine generates for its transactional middleware.</summary>
internal sealed class OrderPlacedHandler(TransactionMiddlewareMode? mode, bool endsBeforeCommit) : MessageHandler<OrderPlaced>
{
    public IServiceProvider Services { get; set; } = null!;

    protected override async Task HandleAsync(OrderPlaced message, MessageContext context, CancellationToken cancellation)
    {
        if (mode is not null)
        {
            await using var scope = Services.CreateAsyncScope();
            var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
            db.AddOrder(message.Order);
            if (endsBeforeCommit)
            {
                PendingMessages.OnHandled(message);
            }

            await (mode == TransactionMiddlewareMode.Eager
                ? CommitAsync(db, context, cancellation)
                : db.SaveChangesAsync(cancellation));
        }

        if (!endsBeforeCommit)
        {
            PendingMessages.OnHandled(message);
        }
    }

    private static async Task CommitAsync(OrdersDb db, MessageContext context, CancellationToken cancellation)
    {
        var transaction = new EfCoreEnvelopeTransaction(db, context);
        await context.EnlistInOutboxAsync(transaction);
        await db.Database.BeginTransactionAsync(cancellation);
        db.Database.AutoSavepointsEnabled = false; // saves a round trip, as in Mesh's final save
        await db.SaveChangesAsync(cancellation);
        await transaction.CommitAsync(cancellation);
    }
}
