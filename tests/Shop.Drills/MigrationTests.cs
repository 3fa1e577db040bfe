using Mesh;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Shop.Drills;

public sealed class MigrationTests
{
    private static readonly DbContextOptions<ShopDb> Options = new DbContextOptionsBuilder<ShopDb>().UseNpgsql().UseMeshOutbox().Options;

    [Fact]
    public void Migrations_ComparedWithTheModel_AreComplete()
    {
        using var db = new ShopDb(Options);

        Assert.False(db.Database.HasPendingModelChanges());
    }

    [Fact]
    public void Migrations_AsScript_TouchNoTableOfMesh()
    {
        using var db = new ShopDb(Options);

        var script = db.GetService<IMigrator>().GenerateScript();

        Assert.Contains("CREATE TABLE shop.\"StockMovements\"", script, StringComparison.Ordinal);
        Assert.DoesNotContain("mesh", script, StringComparison.OrdinalIgnoreCase);
    }
}
