using Akka.Actor;
using Akka.Hosting;
using Akka.Pattern;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Hosting;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using LinqToDB;

namespace AkkaBank;

public sealed record GetTotals;

public sealed record Totals(long Bookings, long Amount);

/// <summary>An ordinary projection, which adds up the events of all accounts. It cannot tell whether an actor or a service has written them.</summary>
public sealed class Ledger : ReceiveActor
{
    public const string Tag = "booking";

    private Totals _totals = new(0, 0);

    public Ledger()
    {
        Receive<Booked>(booked => _totals = new(_totals.Bookings + 1, _totals.Amount + booked.Change));
        Receive<GetTotals>(_ => Sender.Tell(_totals));
        Receive<Status.Failure>(_ => Context.Stop(Self));
    }

    /// <summary>The ledger stops when its query fails. A supervisor starts it again, and it reads from the first event.</summary>
    public static Props CreateProps() => BackoffSupervisor.Props(Backoff.OnStop(
        Props.Create<Ledger>(), "totals", TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), randomFactor: 0.2, maxNrOfRetries: -1));

    protected override void PreStart()
    {
        var self = Self;
        PersistenceQuery.Get(Context.System).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .EventsByTag(Tag, Offset.NoOffset())
            .RunForeach(envelope => self.Tell(envelope.Event), Context.Materializer())
            .PipeTo(self);
    }
}

public sealed class BookingTagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, [Ledger.Tag]);
}

public static class JournalRegistration
{
    /// <summary>The tags are in a column. With a tag table, Akka.Persistence.Sql 1.5.73 scans that whole table for each event of a query.</summary>
    public static AkkaConfigurationBuilder WithBankJournal(this AkkaConfigurationBuilder akka, string database) => akka.WithSqlPersistence(
        database, ProviderName.PostgreSQL15, tagStorageMode: TagMode.Csv,
        journalBuilder: journal => journal.AddWriteEventAdapter<BookingTagger>("tagger", [typeof(Booked)]));
}
