using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using System.Transactions;
using Mesh;
using Microsoft.EntityFrameworkCore;

namespace StoredData.School;

/// <summary>A row of the school's own table, with the ID of the delayed job that demands the book back.</summary>
[Table("loans")]
public sealed record Loan([property: Key, Column("book")] string Book, [property: Column("job")] string Job);

public sealed class SchoolDb(DbContextOptions<SchoolDb> options) : DbContext(options)
{
    public DbSet<Loan> Loans => Set<Loan>();
}

internal static class LoanEndpoints
{
    public static void MapLoans(this RouteGroupBuilder desk)
    {
        desk.MapPost("/return", ReturnAsync);
        desk.MapGet("/loans", (SchoolDb db) => db.Loans.ToDictionaryAsync(loan => loan.Book, loan => loan.Job));
    }

    /// <summary>Deletes the row, cancels its job, and enqueues a receipt, all in one scope.</summary>
    private static async Task ReturnAsync(string book, bool commit, SchoolDb db, IMesh mesh)
    {
        using var scope = new TransactionScope(
            TransactionScopeOption.Required, new TransactionOptions { IsolationLevel = IsolationLevel.ReadCommitted }, TransactionScopeAsyncFlowOption.Enabled);
        var loan = await db.Loans.SingleAsync(row => row.Book == book);
        db.Loans.Remove(loan);
        db.Messages().CancelJob<IPost>(loan.Job);
        await db.SaveChangesAsync();
        await mesh.EnqueueAsync<IPost>(post => post.Send($"receipt {book}"));
        if (commit)
        {
            scope.Complete();
        }
    }
}
