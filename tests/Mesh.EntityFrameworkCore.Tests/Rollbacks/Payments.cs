using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

// recipe: docs/guides/ef-core.md
public sealed class Bill
{
    public int Id { get; set; }

    public bool IsPaid { get; set; }
}

[MeshService("receipts")]
public interface IReceipts
{
    Task Send(int billId, DateTimeOffset paidAt);
}

public static class Payments
{
    public static Task PayAsync(DbContext db, int billId) => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        db.ChangeTracker.Clear();   // discards the rows, messages and jobs of a failed attempt
        await using var transaction = await db.Database.BeginTransactionAsync();
        var bill = await db.Set<Bill>().SingleAsync(row => row.Id == billId);
        var paidAt = TimeProvider.System.GetUtcNow();
        bill.IsPaid = true;
        db.Messages().Enqueue<IReceipts>(receipts => receipts.Send(bill.Id, paidAt));
        await db.SaveChangesAsync();
        await transaction.CommitAsync();
    });
}
// end recipe
