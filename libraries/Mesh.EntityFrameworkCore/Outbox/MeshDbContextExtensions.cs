using Mesh.Background;
using Mesh.EntityFrameworkCore.Outbox;
using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>Stores messages and events together with the changes of a <see cref="DbContext"/> (a transactional outbox).</summary>
public static class MeshDbContextExtensions
{
    /// <summary>Enables <see cref="Messages"/> for a context. This adds nothing to the context's migrations.</summary>
    /// <remarks>
    /// <para>
    /// <c>UseMeshOutbox</c> also works with pooled contexts, context factories, <c>EnableRetryOnFailure</c>, naming conventions and
    /// PgBouncer. With Aspire, pass it to <c>AddNpgsqlDbContext</c> as <c>configureDbContextOptions: options =&gt;
    /// options.UseMeshOutbox()</c>. If you build the options yourself, also call <c>UseApplicationServiceProvider</c>.
    /// </para>
    /// <para>
    /// The context tracks each message like an added row. The number that <c>SaveChanges</c> returns includes the messages, and code
    /// that loops over <c>ChangeTracker.Entries()</c> sees them as entities named <c>MeshOutboxMessage</c>. That entity appears in the
    /// model snapshot, but no migration creates or changes anything for it. An audit interceptor or a model convention that gives every
    /// entity a column must skip that entity.
    /// </para>
    /// <para>
    /// Mesh notifies the receivers when EF Core commits, or when a <c>TransactionScope</c> completes. If the process ends first, or if
    /// you commit a transaction that you passed to <c>UseTransaction</c>, the nodes find the messages within a few seconds.
    /// </para>
    /// <para>
    /// A save throws a <c>MeshException</c> with the reason <c>Overloaded</c> if a receiver's mailbox is full, and fails if the context
    /// uses another database than Mesh. Mesh cannot tell a restored copy of its database from the original.
    /// </para>
    /// </remarks>
    /// <param name="options">The options of a context that uses the same PostgreSQL database as the node.</param>
    public static DbContextOptionsBuilder UseMeshOutbox(this DbContextOptionsBuilder options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(new OutboxOptionsExtension());
        TransactionOptionsExtension.AddTo(options);

        // The result of the messages' insert follows the results that EF Core expects.
        return options.ConfigureWarnings(static warnings => warnings.Ignore(RelationalEventId.UnexpectedTrailingResultSetWhenSaving));
    }

    /// <inheritdoc cref="UseMeshOutbox(DbContextOptionsBuilder)"/>
    /// <typeparam name="TContext">The type of the context.</typeparam>
    public static DbContextOptionsBuilder<TContext> UseMeshOutbox<TContext>(this DbContextOptionsBuilder<TContext> options)
        where TContext : DbContext => (DbContextOptionsBuilder<TContext>)((DbContextOptionsBuilder)options).UseMeshOutbox();

    /// <summary>Returns an object that adds messages and events to the context. The next <c>SaveChanges</c> stores them.</summary>
    /// <remarks>
    /// The context tracks each message like an added row. A message stays in the context if <c>SaveChanges</c> fails, and is discarded if
    /// you clear the change tracker, dispose of the context, or roll back the transaction or savepoint in which you have sent it. Mesh
    /// delivers the message after its transaction has been committed. In a key's method, that is the key's commit.
    /// </remarks>
    /// <param name="context">A context whose options call <see cref="UseMeshOutbox(DbContextOptionsBuilder)"/>.</param>
    /// <exception cref="InvalidOperationException">
    /// The context is not set up for the outbox, the context or the node does not use PostgreSQL, or the caller is a method of a stateful
    /// service and the context is not that of <see cref="IMeshDb{TContext}"/>.
    /// </exception>
    public static IOutgoingMessages Messages(this DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        var failed = $"Cannot send messages from {context.GetType().Name}";
        var interceptor = context.GetInfrastructure().GetService<OutboxInterceptor>() ?? throw new InvalidOperationException(
            $"{failed}, because its options lack the outbox. Call UseMeshOutbox() after UseNpgsql(…).");
        if (!ContextServices.IsNpgsql(context))
        {
            throw new InvalidOperationException(
                $"{failed}, because its provider is {context.Database.ProviderName}. The outbox needs Npgsql, and the node's database.");
        }

        var outbox = ContextServices.FindProvider(context)?.GetService<MeshOutbox>() ?? throw new InvalidOperationException(
            $"{failed}, because it cannot find Mesh. Register the context in a host that calls AddMesh or AddMeshOutbox. If you build "
            + "the context's options yourself, call UseApplicationServiceProvider with that host's services.");
        return interceptor.CreateRecorder(context, outbox);
    }
}
