using System.ComponentModel.DataAnnotations.Schema;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Sending;

// recipe: docs/guides/ef-core.md
public sealed record Deposited(long Cents);

public sealed class Deposit
{
    public Guid Id { get; init; }

    public required string Account { get; init; }

    [NotMapped]
    public Queue<object> Events { get; } = [];
}

public sealed class BankDb(DbContextOptions<BankDb> options) : DbContext(options)
{
    public DbSet<Deposit> Deposits => Set<Deposit>();

    public override int SaveChanges(bool acceptAllChangesOnSuccess)
    {
        PublishEvents();
        return base.SaveChanges(acceptAllChangesOnSuccess);
    }

    public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default)
    {
        PublishEvents();
        return base.SaveChangesAsync(acceptAllChangesOnSuccess, cancellationToken);
    }

    private void PublishEvents()
    {
        foreach (var deposit in ChangeTracker.Entries<Deposit>().Select(entry => entry.Entity).ToList())
        {
            while (deposit.Events.TryDequeue(out var domainEvent))
            {
                this.Messages().Publish(deposit.Account, domainEvent);
            }
        }
    }
}

public static class DepositHandler
{
    public static async Task HandleAsync(BankDb db, string account, long cents)
    {
        var id = Guid.CreateVersion7();   // the same in each attempt, so that a retry cannot store a second row
        await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>   // EnableRetryOnFailure repeats this block
        {
            try
            {
                await using var transaction = await db.Database.BeginTransactionAsync();
                db.Add(new Deposit { Id = id, Account = account }).Entity.Events.Enqueue(new Deposited(cents));
                await db.SaveChangesAsync();
                await transaction.CommitAsync();
            }
            catch
            {
                db.ChangeTracker.Clear();   // a retry starts without the rows and messages of this attempt
                throw;
            }
        });
    }
}

[MeshService("account")]
public interface IAccount
{
    ValueTask Deposit(long cents);
}

public sealed class AccountService(IMeshDb<BankDb> db, MeshKey account) : IAccount
{
    public async ValueTask Deposit(long cents) => await DepositHandler.HandleAsync(db.Context, account.Value, cents);
}
// end recipe
