using Mesh.Hosting;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Fixtures;

/// <summary>Checks the choice of the database and the guard of the reset. No test opens a connection.</summary>
public sealed class TestDatabaseTests : IDisposable
{
    private const string Development = "Host=localhost;Database=development";
    private const string Test = "Host=localhost;Database=test";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-settings-");
    private readonly ConfigurationManager _settings = new();
    private readonly ServiceCollection _services = new();

    public void Dispose()
    {
        _settings.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public void Choose_CodeHasAddedSettings_KeepsThem()
    {
        AddFile("shop", $"{Development};Password=dev");

        Assert.Equal(($"{Test};Search Path=mesh", true), Choose($"{Development};Password=dev;Search Path=mesh", ("shop", Test)));
    }

    [Theory]
    [InlineData("appsettings.json", false, true)]
    [InlineData("appsettings.Development.json", false, true)]
    [InlineData("secrets.json", false, true)]
    [InlineData("appsettings.Testing.json", false, false)]
    [InlineData("appsettings.json", true, false)]
    public void ThrowIfOfDeveloper_DatabaseIsInAFile_RefusesOnlyADevelopmentFile(string file, bool isAlsoInAVariable, bool isRefused)
    {
        AddFile("shop", Development, file);
        if (isAlsoInAVariable)
        {
            AddVariable("shop", Development);
        }

        var refusal = Record.Exception(() => new TestDatabase(new(_settings, _services)).ThrowIfOfDeveloper(new(Development, new()), _settings));

        Assert.Equal(isRefused, refusal is not null);
    }

    [Theory]
    [InlineData("t3", "t3", false)]
    [InlineData("t3", "test_t3", false)]
    [InlineData("t3", "mesh", true)] // the application's code always adds this schema
    [InlineData("t3", "t3,public", true)]
    [InlineData("public", "public", true)]
    public void ThrowIfOfDeveloper_CodeAddsASearchPath_AcceptsOnlyASchemaOfTheTest(string setting, string searchPath, bool isRefused)
    {
        AddFile("shop", Development);
        _settings.AddCommandLine([$"--Schema={setting}"]);
        var database = new TestDatabase(new(_settings, _services));

        var refusal = Record.Exception(() => database.ThrowIfOfDeveloper(new($"{Development};Search Path={searchPath}", new()), _settings));

        Assert.Equal(isRefused, refusal is not null);
    }

    [Fact]
    public void Choose_LiteralOrVariableBeatsUseSetting_RefusesTheReset()
    {
        _settings.AddCommandLine([$"--shop={Test}"]);

        Assert.Equal((Development, false), Choose(Development));
    }

    [Fact]
    public void Choose_ApplicationSuppliesTheSetting_RefusesTheReset()
    {
        AddFile("file", Development, "appsettings.Production.json");
        _settings.AddInMemoryCollection([new("memory", Development)]).AddCommandLine([]);
        _settings["assigned"] = Development;

        Assert.Equal((Development, false), Choose(Development));
    }

    [Fact]
    public void Choose_ApplicationHasAContextWithALiteral_Stays()
    {
        AddFile("shop", Development);
        _services.AddDbContext<OfficeDb>(options => options.UseNpgsql("Host=localhost;Database=reports"));

        Assert.Equal((Development, false), Choose(Development));
    }

    [Theory]
    [InlineData("")]
    [InlineData("Data Source=:memory:")]
    public void Choose_OverrideIsNotPostgres_StaysAndResetsOnlyWithUseSetting(string value)
    {
        AddFile("shop", Development);
        Assert.Equal((Development, false), Choose(Development, ("shop", value)));

        _settings.AddCommandLine([$"--shop={Test}", $"--Mesh:Cluster:Postgres={Test}"]);
        Assert.Equal((Test, true), Choose(Test, ("shop", value)));
    }

    [Fact]
    public void Choose_OneOfTwoEqualSettingsIsOverridden_Stays()
    {
        _settings.AddInMemoryCollection([new("shop", Development), new("reports", Development)]);

        Assert.Equal((Development, false), Choose(Development, ("reports", Test)));
    }

    [Fact]
    public void Choose_VariableRepeatsTheConnectionString_FollowsTheOverride()
    {
        _settings.AddInMemoryCollection([new("ConnectionStrings:shop", Development), new("DATABASE_URL", Development)]);

        Assert.Equal((Test, true), Choose(Development, ("ConnectionStrings:shop", Test)));
    }

    [Fact]
    public void Choose_UrlIsOverridden_FollowsTheOverride()
    {
        AddFile("shop", "postgresql://localhost/development");

        Assert.Equal(
            ("Host=localhost;Port=5432;Database=test", true),
            Choose("postgresql://localhost/development", ("shop", "postgresql://localhost/test")));
    }

    [Fact]
    public void Choose_AnotherToolHasAUrlOfTheSameDatabase_FollowsTheOverride()
    {
        _settings.AddInMemoryCollection([new("shop", Development), new("migrations", "postgresql://localhost/development")]);

        Assert.Equal(($"{Test};Search Path=mesh", true), Choose($"{Development};Search Path=mesh", ("shop", Test)));
    }

    [Fact]
    public void FindResetRefusal_Sqlite_AllowsOnlyTheDirectoryOfTheTest()
    {
        AddFile("Mesh:State:Directory", "data");
        var database = new TestDatabase(new(_settings, _services));
        Mentions.All(database.FindResetRefusal(new SqliteStoreProvider("data"))!, "Mesh:State:Directory");

        _settings.AddCommandLine(["--Mesh:State:Directory=test"]);
        Assert.Null(database.FindResetRefusal(new SqliteStoreProvider("test")));
    }

    [Theory]
    [InlineData("Search Path=mesh", "Search Path=tests")]
    [InlineData("Search Path=mesh", "Pooling=false")]
    [InlineData("Options=-c search_path=mesh", "Options=-c search_path=tests")]
    [InlineData("Username=postgres.development", "Username=postgres.test")]
    public void Choose_TestNamesAnotherSchemaOrRole_RefusesTheReset(string ofMesh, string ofTest)
    {
        var store = $"{Development};{ofMesh}";
        AddFile("mesh", store);
        _settings.AddCommandLine([$"--shop={Development};{ofTest}"]);

        Assert.Equal((store, false), Choose(store));
    }

    [Theory]
    [InlineData("Search Path=mesh", "Search Path=tests")]
    [InlineData("Username=postgres.development", "Username=postgres.test")]
    public void Choose_TestNamesItsOwnSchemaOrRole_AllowsOnlyThatStore(string ofDeveloper, string ofTest)
    {
        var (development, test) = ($"{Development};{ofDeveloper}", $"{Development};{ofTest}");
        AddFile("mesh", development);
        _settings.AddCommandLine([$"--mesh={test}"]);

        Assert.Equal((test, true), Choose(test));
        Assert.Equal((development, false), Choose(development));
    }

    [Theory]
    [InlineData("")]
    [InlineData(";Search Path=mesh")]
    public void Choose_TestRepeatsTheApplicationsFile_RefusesTheReset(string addedByCode)
    {
        AddFile("shop", Development);
        _settings.AddCommandLine([$"--shop={Development};Pooling=false"]); // UseConfiguration also arrives as arguments

        Assert.Equal((Development + addedByCode, false), Choose(Development + addedByCode));
    }

    [Fact]
    public void Choose_ContextStaysInTheDevelopersSchema_RefusesTheReset()
    {
        var test = $"{Development};Search Path=tests";
        AddFile("shop", Development);
        _services.AddDbContext<OfficeDb>(options => options.UseNpgsql(Development));
        _settings.AddCommandLine([$"--mesh={test}"]);

        Assert.Equal((test, false), Choose(test));
    }

    [Fact]
    public void Choose_CodeCopiesTheTestsValueAndChangesAContextsRole_AllowsTheReset()
    {
        var test = $"{Test};Username=owner";
        AddFile("shop", Development);
        _settings.AddCommandLine([$"--shop={test}"]);
        _settings["copy"] = test;
        _services.AddDbContext<OfficeDb>(options => options.UseNpgsql($"{Test};Username=reader"));

        Assert.Equal((test, true), Choose(test));
    }

    [Theory]
    [InlineData("Mesh:State:Directory", "data")]
    [InlineData("Mesh:State:Directory", "./data/")]
    [InlineData("Uploads", "data")]
    public void FindResetRefusal_TestRepeatsTheApplicationsDirectory_Refuses(string key, string directory)
    {
        AddFile("Mesh:State:Directory", "data");
        _settings.AddCommandLine([$"--{key}={directory}"]);

        Assert.NotNull(new TestDatabase(new(_settings, _services)).FindResetRefusal(new SqliteStoreProvider(directory)));
    }

    [Fact]
    public void FindResetRefusal_AnotherSettingEqualsTheDirectoryOfAVariable_Refuses()
    {
        _settings.AddInMemoryCollection([new("Mesh:State:Directory", "data")]).AddCommandLine(["--Uploads=data"]);

        Assert.NotNull(new TestDatabase(new(_settings, _services)).FindResetRefusal(new SqliteStoreProvider("data")));
    }

    [Fact]
    public void Reset_TestRepeatsAnotherFileOfTheApplication_IsRefused()
    {
        AddFile("shop", Development, "appsettings.Local.json");
        AddFile("Mesh:State:Directory", "data", "local.json");
        _settings.AddCommandLine([$"--shop={Development}", "--Mesh:State:Directory=./data"]);

        Assert.Equal((Development, false), Choose(Development));
        Assert.NotNull(new TestDatabase(new(_settings, _services)).FindResetRefusal(new SqliteStoreProvider("./data")));
    }

    [Fact]
    public void Reset_TestRepeatsADevelopmentFileThatIsNotLoaded_IsRefused()
    {
        File.WriteAllText(Path.Combine(_directory.FullName, "appsettings.Development.json"), $$"""{ "shop": "{{Development}}" }""");
        _settings.AddCommandLine([$"--shop={Development}"]);

        Assert.Equal((Development, false), Choose(Development));
    }

    [Theory]
    [InlineData("", "tests,public", false)]
    [InlineData(";Search Path=mesh", "tests, Mesh", false)]
    [InlineData(";Search Path=mesh,public", "tests,public", true)]
    public void Reset_SearchPathHasSeveralSchemas_IsRefusedIfOneIsTheApplications(string ofDeveloper, string searchPath, bool canReset)
    {
        var test = $"{Development};Search Path={searchPath}";
        AddFile("shop", Development + ofDeveloper);
        _settings.AddCommandLine([$"--shop={test}"]);

        Assert.Equal((test, canReset), Choose(test));
    }

    [Fact]
    public void Open_OnlyADevelopmentFileNamesTheDirectory_IsRefused()
    {
        AddFile("Mesh:State:Directory", "data");
        var error = Assert.Throws<MeshConfigurationException>(() => Open("data"));

        _settings.AddCommandLine(["--Mesh:State:Directory=test"]);

        Mentions.All(error.Message, "development store in data", "appsettings.json", "Mesh:State:Directory");
        Assert.Null(Record.Exception(() => Open("test")));

        void Open(string directory) => new TestDatabase(new(_settings, _services)).ThrowIfOfDeveloper(new SqliteStoreProvider(directory));
    }

    [Fact]
    public void Reset_TestRepeatsTheVariables_IsRefused()
    {
        AddVariable("ConnectionStrings__shop", Development);
        AddVariable("Mesh__State__Directory", "data");
        _settings.AddCommandLine([$"--ConnectionStrings:shop={Development}", "--Mesh:State:Directory=data"]);

        Assert.Equal((Development, false), Choose(Development));
        Assert.NotNull(new TestDatabase(new(_settings, _services)).FindResetRefusal(new SqliteStoreProvider("data")));
    }

    [Fact]
    public void Reset_TestPassesVariablesOfItsOwn_IsAllowed()
    {
        AddVariable("ConnectionStrings__shop", Development);
        AddVariable("TEST_DATABASE", Test);
        AddVariable("TEST_DIRECTORY", "test");
        _settings.AddCommandLine([$"--TEST_DATABASE={Test}", $"--ConnectionStrings:shop={Test}", "--Mesh:State:Directory=test"]);

        Assert.Equal((Test, true), Choose(Test));
        Assert.Null(new TestDatabase(new(_settings, _services)).FindResetRefusal(new SqliteStoreProvider("test")));
    }

    /// <summary>The prefix hides the variable from other tests, and the provider copies its value at once.</summary>
    private void AddVariable(string name, string value)
    {
        var prefix = $"TEST{Guid.NewGuid():N}_";
        Environment.SetEnvironmentVariable(prefix + name, value);
        _settings.AddEnvironmentVariables(prefix);
        Environment.SetEnvironmentVariable(prefix + name, null);
    }

    private void AddFile(string key, string value, string name = "appsettings.json")
    {
        var path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, $$"""{ "{{key}}": "{{value}}" }""");
        _settings.AddJsonFile(path);
    }

    private (string Database, bool CanReset) Choose(string configured, params (string Key, string? Value)[] overrides)
    {
        var test = new TestOverrides(_settings, _services.AddLogging().AddSingleton<IConfiguration>(_settings))
        {
            ContentRoot = _directory.FullName,
        };
        var database = new TestDatabase(test);
        test.OnApplicationConfigured();
        _settings.AddInMemoryCollection(overrides.ToDictionary());
        using var services = _services.BuildServiceProvider();
        var store = new PostgresStoreProvider(() => database.Choose(new(configured, new()), services));
        return (store.ConnectionString, database.FindResetRefusal(store) is null);
    }
}
