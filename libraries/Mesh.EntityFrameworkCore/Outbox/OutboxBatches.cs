using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Keeps the messages of a save from EF Core's SQL generator, and lets the last batch of the save carry them.</summary>
internal sealed class OutboxBatches(IServiceProvider services, OutboxInterceptor outbox, ICurrentDbContext current, SkippingTables tables)
    : ICommandBatchPreparer
{
#pragma warning disable EF1001 // The container supplies the arguments, so only the name of this type must stay the same.
    private static readonly ObjectFactory CreatePreparer =
        ActivatorUtilities.CreateFactory(typeof(Microsoft.EntityFrameworkCore.Update.Internal.CommandBatchPreparer), []);
#pragma warning restore EF1001

    private readonly ICommandBatchPreparer _preparer = (ICommandBatchPreparer)CreatePreparer(services, []);

    public IEnumerable<ModificationCommandBatch> BatchCommands(IList<IUpdateEntry> entries, IUpdateAdapter updateAdapter)
    {
        if (!entries.Any(IsMessage))
        {
            return _preparer.BatchCommands(entries, updateAdapter);
        }

        List<IUpdateEntry> rows = [.. entries.Where(static entry => !IsMessage(entry))];
        var batches = rows.Count == 0 ? [] : _preparer.BatchCommands(rows, updateAdapter);
        var added = entries.Where(static entry => IsMessage(entry) && entry.EntityState == EntityState.Added).Select(OutboxModel.GetMessage).ToList();
        added.Sort(static (first, second) => first.Id!.Value.CompareTo(second.Id!.Value));
        return added.Count == 0 ? batches : Append(batches, outbox.BeginAttempt(current.Context, added));
    }

    public IEnumerable<ModificationCommandBatch> CreateCommandBatches(IEnumerable<IReadOnlyModificationCommand> commandSet, bool moreCommandSets) =>
        _preparer.CreateCommandBatches(commandSet, moreCommandSets);

    public void ResetState() => _preparer.ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default) => _preparer.ResetStateAsync(cancellationToken);

    private static bool IsMessage(IUpdateEntry entry) => entry.EntityType.Name == OutboxModel.EntityName;

    private IEnumerable<ModificationCommandBatch> Append(IEnumerable<ModificationCommandBatch> batches, AppendedMessages messages)
    {
        var isAppended = false;
        foreach (var batch in batches)
        {
            var isLast = !isAppended && !batch.AreMoreBatchesExpected;
            isAppended |= isLast;
            yield return isLast ? new LastBatch(batch, messages, current.Context, tables) : batch;
        }

        if (!isAppended)
        {
            yield return new LastBatch(rows: null, messages, current.Context, tables);
        }
    }

    /// <summary>Refuses options in which another library has replaced the preparer. EF Core calls this when it builds its services.</summary>
    /// <param name="services">The services, to which later extensions add their own.</param>
    internal sealed class Check(IServiceCollection services) : ISingletonOptions
    {
        public void Initialize(IDbContextOptions options)
        {
            var replaced = options.FindExtension<CoreOptionsExtension>()?.ReplacedServices?
                .FirstOrDefault(replacement => replacement.Key.Item1 == typeof(ICommandBatchPreparer)).Value;
            var preparer = replaced ?? services.Last(service => service.ServiceType == typeof(ICommandBatchPreparer)).ImplementationType;
            if (preparer != typeof(OutboxBatches))
            {
                throw new InvalidOperationException(
                    $"Cannot use the outbox, because {preparer?.Name ?? "another library"} has replaced EF Core's "
                    + "ICommandBatchPreparer, through which Mesh stores messages. Remove that replacement, or use it in a context without "
                    + "UseMeshOutbox.");
            }
        }

        public void Validate(IDbContextOptions options)
        {
            // Options with other replacements get their own services.
        }
    }
}
