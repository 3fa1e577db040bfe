using Microsoft.EntityFrameworkCore;

namespace Shop;

/// <summary>Runs a handler in a transaction and saves its changes, like a pipeline behavior of MediatR.</summary>
public sealed class TransactionBehavior(ShopDb db)
{
    public Task<T> RunAsync<T>(Func<Task<T>> handler) => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        try
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            var result = await handler();
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
            return result;
        }
        catch
        {
            db.ChangeTracker.Clear(); // a retry must read the rows again
            throw;
        }
    });
}
