using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>A key's method fails if it changes an entity of a rolled-back transaction, so a snapshot must notice every change.</summary>
public sealed class EntitySnapshotTests
{
    [Fact]
    public void Matches_ValueOrComplexCollectionIsChanged_ReturnsFalse()
    {
        Assert.True(MatchesAfter(_ => { }));
        Assert.False(MatchesAfter(parcel => parcel.Status = "failed"));
        Assert.False(MatchesAfter(parcel => parcel.Stops[0].City = "Bonn"));
        Assert.False(MatchesAfter(parcel => parcel.Stops.Add(new())));
    }

    private static bool MatchesAfter(Action<Parcel> change)
    {
        using var db = new ParcelDb();
        var parcel = new Parcel();
        var snapshot = new EntitySnapshot(db.Add(parcel));
        change(parcel);
        return snapshot.Matches(db.Entry(parcel));
    }

    public sealed class Parcel
    {
        public Guid Id { get; set; }

        public string Status { get; set; } = "paid";

        public List<Halt> Stops { get; init; } = [new()];
    }

    public sealed class Halt
    {
        public string City { get; set; } = "Kiel";
    }

    private sealed class ParcelDb : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseNpgsql();

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Parcel>().ComplexCollection(parcel => parcel.Stops, stops => stops.ToJson());
    }
}
