using System.Text.RegularExpressions;

namespace Mesh.Analyzers.Tests;

public sealed class ReplayWarningTests
{
    private const string Bill = "class Bill { public int Sum { get; set; } public void AddFee() => Sum += 5; public void Reset() => Sum = 0; }";
    private const string Loop = "await context.LoopAsync(\"a\", 0, n => n < 3, Round);";
    private const string Wrapper = "static Task Run(IWorkflowContext context, Func<Task> work) => context.StepAsync(\"a\", _ => work());";

    [Theory]
    [InlineData("_ = _id;", "readonly Guid _id = Guid.NewGuid();", "Create it in a step")]
    [InlineData("_ = Started;", "static readonly DateTime Started; static Order() { Started = DateTime.UtcNow; }", "context.Now")]
    [InlineData("_ = _clock();", "readonly Func<DateTime> _clock = () => DateTime.UtcNow;", "context.Now")]
    [InlineData("_ = new Line();", "sealed record Line { public Guid Id { get; init; } = Guid.NewGuid(); }", "Guid.NewGuid")]
    [InlineData("Stamp = 1;", "long Stamp { set => _total = DateTime.UtcNow.Day; }", "context.Now")]
    [InlineData("_ = -new Money();", "struct Money { public static int operator -(Money money) => Random.Shared.Next(); }", "in a step")]
    [InlineData("IRule rule = new Rule(); rule.Day();", "interface IRule { int Day(); } class Rule : IRule { public int Day() => DateTime.Now.Day; }", "context.Now")]
    [InlineData("default(Base)!.Day();", "abstract class Base { public abstract int Day(); } class Rule : Base { public override int Day() => DateTime.Now.Day; }", "context.Now")]
    [InlineData("_ = Environment.ProcessorCount;", "", "in a step")]
    [InlineData("_ = new System.IO.FileInfo(input);", "", "in a step")]
    [InlineData("_ = Seen.Count;", "static readonly List<int> Seen = []; static void Elsewhere() => Seen.Add(1);", "only in steps")]
    [InlineData("_ = Dice.Next();", "static readonly Random Dice = new(1);", "only in steps")]
    [InlineData("Counter.Shared.Next();", "class Counter { public static readonly Counter Shared = new(); int _last; public int Next() => ++_last; }", "only in steps")]
    [InlineData("_ = input.Shuffle().First();", "", "in a step")]
    [InlineData("AppContext.TryGetSwitch(input, out _);", "", "in a step")]
    [InlineData("_ = System.Diagnostics.Activity.Current?.TraceId;", "", "in a step")]
    public Task AmbientValue_BeyondTheErrors_Warns(string statement, string members, string remedy) =>
        AssertWarningAsync(statement, members, "MESH211", remedy);

    [Theory]
    [InlineData("_ = context.StepAsync(\"a\", _ => 1).Result;", "", "Use await")]
    [InlineData("var task = Get(); task.GetAwaiter().GetResult(); async Task Get() => await context.SleepAsync(\"a\", default);", "", "Use await")]
    [InlineData("_ = Task.WhenAll(context.StepAsync(\"a\", _ => 1)).Result;", "", "Use await")]
    [InlineData("await foreach (var done in Task.WhenEach(context.SleepAsync(\"a\", default))) { }", "", "Task.WhenAny in a loop")]
    [InlineData("await new SemaphoreSlim(2).WaitAsync(token);", "", "Chunk")]
    [InlineData("await Gate.WaitAsync();", "static readonly SemaphoreSlim Gate = new(2);", "inside the step")]
    [InlineData("await foreach (var item in System.Threading.Channels.Channel.CreateUnbounded<int>().Reader.ReadAllAsync()) { }", "", "Queue<T>")]
    [InlineData("var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously); await Task.WhenAny(done.Task);", "", "without this option")]
    [InlineData("await Task.WhenAll(_done.Task);", "readonly TaskCompletionSource<int> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);", "without this option")]
    [InlineData("_ = input.AsParallel().Count();", "", "in a step")]
    public Task Wait_ThatLeavesTheScheduler_Warns(string statement, string members, string remedy) =>
        AssertWarningAsync(statement, members, "MESH212", remedy);

    [Theory]
    [InlineData("foreach (var audit in audits) { audit.Write(); }", "")]
    [InlineData("_ = _limit;", "readonly int _limit = carrier.Limit;")]
    public Task InjectedService_UsedIndirectly_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH213", "Move it into a step");

    [Theory]
    [InlineData("await context.StepAsync(\"a\", Count); _ = _total;", "void Count(StepContext step) => _total++;")]
    [InlineData("await context.StepAsync(\"a\", _ => Count()); await context.StepAsync(\"b\", _ => _total);", "void Count() => _total = 1;")]
    [InlineData("var ids = new List<int>(); await context.StepAsync(\"a\", _ => Fill(ids)); _ = ids.Count;", "static void Fill(List<int> list) => list.Add(1);")]
    [InlineData("var cart = new Cart(); await context.StepAsync(\"a\", _ => cart.Pay()); _ = cart.IsPaid;", "class Cart { public bool IsPaid { get; set; } public void Pay() => IsPaid = true; }")]
    [InlineData("await context.StepAsync(\"a\", Fill); _ = _ids.Sum();", "readonly List<int> _ids = []; void Fill(StepContext step) => _ids.Add(1);")]
    [InlineData("var done = new TaskCompletionSource(); _ = context.StepAsync(\"a\", _ => done.SetResult()); await done.Task;", "")]
    [InlineData("var count = 0; await context.StepAsync(\"a\", _ => Count()); _ = count; void Count() => count++;", "")]
    [InlineData("var count = 0; await Run(context, async () => count++); _ = count;", Wrapper)]
    public Task Step_ChangesWhatOtherCodeReads_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH214", "Return the value");

    [Theory]
    [InlineData("await context.StepAsync(\"a\", _ => Nap()); Task Nap() => context.SleepAsync(\"b\", default);", "", "before or after the step")]
    [InlineData("_token = token; await context.StepAsync(\"a\", _ => Task.Delay(1, _token));", "CancellationToken _token;", "step.CancellationToken")]
    public Task Step_ReachesTheContextOrTheToken_Warns(string statement, string members, string remedy) =>
        AssertWarningAsync(statement, members, "MESH215", remedy);

    [Theory]
    [InlineData(Loop, "async Task<int> Round(IWorkflowContext round, int n) { _total += await round.StepAsync(\"b\", _ => 1); return n + 1; }", "loop's state")]
    [InlineData(Loop, "readonly HashSet<int> _seen = []; async Task<int> Round(IWorkflowContext round, int n) => _seen.Add(n) ? 1 : 2;", "loop's state")]
    [InlineData("await context.LoopAsync(\"a\", 0, n => n < 3, async (_, n) => Next()); ", "int Next() => ++_total;", "loop's state")]
    [InlineData(Loop + "Task<int> Round(IWorkflowContext round, int n) => context.StepAsync(\"b\", _ => 1);", "", "first parameter")]
    [InlineData("var ids = new List<int>(); await context.LoopAsync(\"a\", ids, all => all.Count < 3, async (_, all) => { all.Add(1); return all; }); _ = ids.Count;", "", "that LoopAsync returns")]
    public Task Round_DependsOnTheOutside_Warns(string statement, string members, string remedy) =>
        AssertWarningAsync(statement, members, "MESH216", remedy);

    [Theory]
    [InlineData("foreach (var (index, name) in Wages.Keys.Index()) { await context.SleepAsync($\"{index}\", default); }", "Sort the items")]
    [InlineData("foreach (var wage in Wages) { await context.SleepAsync(wage.Key, default); }", "ImmutableDictionary")]
    [InlineData("var names = Wages.Select(wage => wage.Key).ToList(); _ = names[0];", "Sort the items")]
    [InlineData("_ = Head(input.Split().ToFrozenSet()); static string Head(IEnumerable<string> all) => all.First();", "FrozenSet")]
    [InlineData("var names = new List<string>(); foreach (var wage in Wages) { names.Add(wage.Key); } _ = names.Chunk(2);", "Sort the items")]
    [InlineData("_ = string.Join(',', new ConcurrentDictionary<string, int>().Keys);", "ConcurrentDictionary")]
    [InlineData("_ = input.GetHashCode() % 4;", "stable hash")]
    [InlineData("_ = HashCode.Combine(1, 2);", "stable hash")]
    public Task HashCodes_DecideSomething_Warns(string statement, string remedy) => AssertWarningAsync(statement, "", "MESH217", remedy);

    [Theory]
    [InlineData("await context.SleepUntilAsync(\"a\", context.Now.Date.AddDays(1));", "TimeSpan.Zero")]
    [InlineData("_ = context.Now > new DateTime(2030, 1, 1);", "TimeSpan.Zero")]
    [InlineData("_ = context.Now.ToLocalTime();", "Name the zone")]
    [InlineData("_ = TimeZoneInfo.Local;", "Name the zone")]
    [InlineData("_ = DateTimeOffset.Parse(input, CultureInfo.InvariantCulture);", "AssumeUniversal")]
    [InlineData("_ = decimal.Parse(input);", "InvariantCulture")]
    [InlineData("_ = CultureInfo.CurrentCulture;", "InvariantCulture")]
    [InlineData("var name = $\"pay {1.5m * _total}\"; await context.SleepAsync(name, default);", "InvariantCulture")]
    [InlineData("await context.SleepAsync(\"day \" + context.Now.ToString(\"d\"), default);", "InvariantCulture")]
    [InlineData("_ = input.Split().Order().First();", "StringComparer.Ordinal")]
    public Task ZoneOrCultureOfTheMachine_Warns(string statement, string remedy) => AssertWarningAsync(statement, "", "MESH218", remedy);

    [Theory]
    [InlineData("var ids = new List<int>(); var sent = context.StepAsync(\"a\", _ => ids.Sum()); ids.Clear(); await sent;", "")]
    [InlineData("var ids = new int[1]; var all = new List<Task>(); for (var i = 0; i < 3; i++) { ids[0] = i; all.Add(context.StepAsync($\"{i}\", _ => ids[0])); }", "")]
    [InlineData("var sent = Send(context); _total = 2; await sent;", "async Task Send(IWorkflowContext context) => await context.StepAsync(\"a\", _ => _total);")]
    [InlineData("var ids = new List<int>(); var sent = context.StepAsync(\"a\", _ => ids.Count); await context.SleepAsync(\"b\", default); Reset(ids);", "static void Reset(List<int> list) => list.Clear();")]
    [InlineData("var ids = new List<int>(); var query = ids.Where(id => id > 0).Select(id => -id); var sent = context.StepAsync(\"a\", _ => query.Sum()); ids.Clear(); await sent;", "")]
    [InlineData("var ids = new List<int>(); var query = ids.Distinct(); var sent = context.StepAsync(\"a\", _ => { foreach (var id in query) { } }); ids.Clear(); await sent;", "")]
    public Task Object_ChangedWhileAStepReadsIt_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH219", "give it a copy");

    [Theory]
    [InlineData("while (true) { try { await context.SleepAsync(\"a\", default, token); } catch { } }")]
    [InlineData("for (var i = 0; i < _total; i++) { try { await context.StepAsync(\"a\", _ => 1, token); } catch (Exception) { continue; } }")]
    public Task Loop_CatchesTheCancellation_Warns(string statement) => AssertWarningAsync(statement, "", "MESH220", "Catch only MeshException");

    [Theory]
    [InlineData("(1, 2)", "", "Use a record")]
    [InlineData("new Reply()", "class Reply { public List<Part> Parts { get; set; } } class Part { public Dictionary<string, object> More { get; set; } }", "Part.More")]
    [InlineData("new System.Net.Http.HttpResponseMessage()", "", "Use a record")]
    [InlineData("new Stack<int>()", "", "Use a list")]
    [InlineData("default(Shape)", "abstract record Shape;", "[JsonDerivedType]")]
    [InlineData("default(Shape)", "closed record Shape;", "[JsonDerivedType]")]
    [InlineData("new Reply(1)", "union Reply(int, string);", "Use a closed record")]
    [InlineData("new Reply()", "class Reply { public int Count; }", "Make it a property")]
    [InlineData("new Reply()", "class Reply { public int Count { get; private set; } }", "init accessor")]
    public Task StepResult_CannotBeStored_Warns(string result, string members, string remedy) =>
        AssertWarningAsync($"await context.StepAsync(\"a\", _ => {result});", members, "MESH221", remedy);

    [Theory]
    [InlineData("var bill = new Bill(); await context.StepAsync(\"a\", _ => { bill.AddFee(); return bill.Sum; });", Bill)]
    [InlineData("var bill = new Bill(); await context.StepAsync(\"a\", _ => { bill.AddFee(); Console.Write(bill); });", Bill)]
    [InlineData("var file = new System.IO.MemoryStream(); await context.StepAsync(\"a\", _ => file.ReadByte());", "")]
    [InlineData("var file = new System.IO.MemoryStream(); file.Position = 0; await context.StepAsync(\"a\", _ => new System.IO.StreamReader(file).ReadToEnd());", "")]
    [InlineData("var file = new System.IO.MemoryStream(); await context.StepAsync(\"a\", _ => file.ReadByte(), new StepOptions { MaxAttempts = 2 });", "")]
    [InlineData("var file = new System.IO.MemoryStream(); var once = new StepOptions { MaxAttempts = 1 }; await context.StepAsync(\"a\", _ => file.ReadByte(), once with { MaxAttempts = 3 });", "")]
    public Task Retry_SeesTheChangesOfTheFailedAttempt_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH229", "inside the step");

    [Theory]
    [InlineData("await context.StepAsync(\"a\", _ => { carrier.Ship(); });", "")]
    [InlineData("await context.StepAsync(\"a\", _ => input.Split().ToList().ForEach(item => carrier.Ship()));", "")]
    [InlineData("await context.StepAsync(\"a\", _ => input.Split().ToList().ForEach(async item => await carrier.Ship()));", "")]
    public Task Step_DropsATask_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH230", "Await or return");

    [Fact]
    public async Task CollectionArgument_ReadsTheClock_IsAnError() => Assert.Contains(
        "error MESH201", Assert.Single(await AnalyzeAsync("List<int> ids = [with(DateTime.UtcNow.Day)];", "")), StringComparison.Ordinal);

    [Fact]
    public Task LoopState_CannotBeStored_Warns() => AssertWarningAsync(
        "await context.LoopAsync(\"a\", (1, 2), _ => false, async (_, pair) => pair);", "", "MESH221", "state of this loop");

    [Theory]
    [InlineData("rows.Insert(row)", "new Row()", 1)]
    [InlineData("db.Add(row)", "new Row()", 1)]
    [InlineData("db.Add(row)", "new Row { Id = 7 }", 0)]
    [InlineData("rows.Print(row)", "new Row()", 0)]
    public async Task Service_ThatSetsAnIdWhichTheMethodReads_Warns(string call, string row, int warnings)
    {
        var found = await AnalyzerTests.AnalyzeAsync(
            $$"""
            using Mesh.Workflows; using Microsoft.EntityFrameworkCore;
            namespace Microsoft.EntityFrameworkCore { public abstract class DbContext { public abstract void Add(object entity); } }
            public sealed class Row { public int Id { get; set; } }
            public interface IRows { void Insert(Row row); void Print(Row row); }
            public sealed class Rows : IRows
            {
                private int _last;
                public void Insert(Row row) => row.Id = ++_last;
                public void Print(Row row) => _last = row.Id;
            }
            public sealed class Import(IRows rows, DbContext db) : IWorkflowDefinition<string, int>
            {
                public async Task<int> RunAsync(IWorkflowContext context, string input, CancellationToken token)
                {
                    var row = {{row}};
                    await context.StepAsync("a", _ => {{call}});
                    return row.Id;
                }
            }
            """,
            new DeterminismAnalyzer());

        Assert.Equal(warnings, found.Length);
        Assert.All(found, finding => Assert.Contains("warning MESH214", finding, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("try { await context.StepAsync(\"a\", _ => carrier.Ship()); } catch (System.Net.Http.HttpRequestException) { }", "")]
    [InlineData("try { await Run(context, () => throw new Declined()); } catch (Declined) { }", Wrapper + "class Declined : Exception;")]
    public Task Catch_OfTheExceptionOfAStep_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH222", "MeshException.Refused");

    [Theory]
    [InlineData("input.ToList().ForEach(async c => await context.SleepAsync($\"{c}\", default));", "")]
    [InlineData("Nap(context);", "static async void Nap(IWorkflowContext context) => await context.SleepAsync(\"a\", default);")]
    public Task AsyncVoid_ThatStartsOperations_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH223", "Return a Task");

    [Theory]
    [InlineData("var names = await context.StepAsync(\"a\", _ => input.Split().ToHashSet(StringComparer.OrdinalIgnoreCase)); _ = names.Contains(\"a\");", "")]
    [InlineData("var reply = await context.StepAsync(\"a\", _ => new Reply(new(StringComparer.OrdinalIgnoreCase))); _ = reply.Headers[\"a\"];", "record Reply(Dictionary<string, string> Headers);")]
    [InlineData("await context.StepAsync(\"a\", _ => new SortedSet<int>(Comparer<int>.Create((x, y) => y - x)));", "")]
    [InlineData("await context.LoopAsync(\"a\", new HashSet<string>(StringComparer.OrdinalIgnoreCase), _ => true, async (_, seen) => seen);", "")]
    [InlineData("var names = await context.StepAsync(\"a\", _ => Load()); _ = names.Contains(\"a\");", "static HashSet<string> Load() => [with(StringComparer.OrdinalIgnoreCase), \"A\"];")]
    [InlineData("var names = await context.StepAsync(\"a\", _ => Load()); _ = names.Contains(\"a\");", "static ImmutableHashSet<string> Load() => [with(StringComparer.OrdinalIgnoreCase), \"A\"];")]
    public Task Comparer_OfAStoredCollection_Warns(string statement, string members) =>
        AssertWarningAsync(statement, members, "MESH225", "Store the items");

    [Theory]
    [InlineData("rows.Remove(row);")]
    [InlineData("_ = rows.Contains(row);")]
    public Task StepResult_SearchedByReference_Warns(string statement) => AssertWarningAsync(
        $"var rows = new List<Row>(); var row = await context.StepAsync(\"a\", _ => rows.First()); {statement}",
        "class Row;",
        "MESH228",
        "Search by an ID");

    [Fact]
    public Task Metric_RecordedOutsideAStep_Warns() =>
        AssertWarningAsync("Orders.Add(1);", "static readonly System.Diagnostics.Metrics.Counter<int> Orders;", "MESH226", "into a step");

    [Theory]
    [InlineData("var due = context.Now; await context.SleepAsync(\"a\", due - context.Now);")]
    [InlineData("var due = context.Now; await context.ReceiveAsync<string>(\"a\", due - context.Now);")]
    public Task Wait_ForTheTimeUntilADeadline_Warns(string statement) => AssertWarningAsync(statement, "", "MESH227", "SleepUntilAsync");

    [Theory]
    // Code that runs only in steps
    [InlineData("await Run(context, async () => { await carrier.Ship(); _ = DateTime.Now.ToLocalTime(); _ = Wages.First(); });", Wrapper)]
    [InlineData("Func<Task> ship = carrier.Ship; await context.StepAsync(\"a\", _ => ship());", "")]
    [InlineData("await context.StepAsync(\"a\", _ => _id);", "readonly Guid _id = Guid.NewGuid();")]
    [InlineData("await context.StepAsync(\"a\", step => Nap(step.CancellationToken));", "static Task Nap(CancellationToken token) => Task.Delay(1, token);")]
    [InlineData("await context.StepAsync(\"a\", _ => Api()); await context.StepAsync(\"b\", _ => Api());", "string _api; string Api() => _api ??= \"x\";")]
    [InlineData("await context.StepAsync(\"a\", _ => carrier.Sent.Add(1)); await context.StepAsync(\"b\", _ => carrier.Sent.Count);", "")]
    [InlineData("await context.StepAsync(\"a\", _ => Fill(new()));  await context.StepAsync(\"b\", _ => Fill(new()));", "static int Fill(List<int> list) { list.Add(1); return list.Count; }")]
    [InlineData("await context.StepAsync(\"a\", _api.Send); await Send(context, _api);", "readonly Api _api = new(carrier.Limit); class Api(int limit) { public int Send(StepContext step) => limit; } static Task Send(IWorkflowContext context, Api api) => context.StepAsync(\"b\", api.Send);")]
    // Values that are the same in each replay
    [InlineData("_ = new Line { Id = Guid.Empty };", "sealed record Line { public Guid Id { get; init; } = Guid.NewGuid(); }")]
    [InlineData("_ = (await context.ReceiveAsync<Line>(\"a\")).Id;", "sealed record Line { public Guid Id { get; init; } = Guid.NewGuid(); }")]
    [InlineData("_ = Rates[input] + Cache.GetOrAdd(1, n => n);", "static readonly Dictionary<string, int> Rates = new() { [\"a\"] = 1 }; static readonly ConcurrentDictionary<int, int> Cache = new();")]
    [InlineData("_ = Started;", "[Deterministic] static readonly DateTime Started = DateTime.UtcNow;")]
    // Waits
    [InlineData("var a = context.StepAsync(\"a\", _ => 1); var b = context.StepAsync(\"b\", _ => 1); await Task.WhenAll(a, b); _ = a.Result + b.Result;", "")]
    [InlineData("var a = context.StepAsync(\"a\", _ => 1); if (a.IsCompletedSuccessfully) { _ = a.Result; }", "")]
    [InlineData("var gate = new SemaphoreSlim(2); await gate.WaitAsync(); await gate.WaitAsync(CancellationToken.None); gate.Release();", "")]
    [InlineData("await Task.WhenAny(new TaskCompletionSource().Task); await new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously).Task;", "")]
    // Shared objects
    [InlineData("var ids = new List<int>(); for (var i = 0; i < 3; i++) { ids.Add(i); await context.StepAsync($\"{i}\", _ => ids.Sum()); ids.Clear(); }", "")]
    [InlineData("var ids = new List<int>(); var all = new List<Task>(); foreach (var c in input) { ids.Add(c); var copy = ids.ToArray(); all.Add(context.StepAsync($\"{c}\", _ => copy.Sum())); ids.Clear(); }", "")]
    [InlineData("var ids = new List<int>(); var all = new List<Task>(); foreach (var c in input) { ids.Add(c); all.Add(context.StepAsync($\"{c}\", _ => ids.Sum())); ids = []; }", "")]
    [InlineData("var ids = new List<int>(); Task sent; if (_total > 0) { sent = context.StepAsync(\"a\", _ => ids.Sum()); } else { sent = context.SleepAsync(\"b\", default); } await sent; ids.Clear();", "")]
    [InlineData("var results = new List<int>(); await Task.WhenAll(input.Select(async c => results.Add(await context.StepAsync($\"{c}\", _ => 1))));", "")]
    [InlineData("var sent = context.StepAsync(\"a\", _ => _name); _total++; await sent;", "string _name = \"\";")]
    [InlineData(Loop, "async Task<int> Round(IWorkflowContext round, int n) { _total = n; await round.StepAsync(\"b\", _ => _total); return n + 1; }")]
    // Order
    [InlineData("foreach (var wage in Wages.OrderBy(pair => pair.Key)) { await context.SleepAsync(wage.Key, default); }", "")]
    [InlineData("var names = Wages.Keys.ToList(); names.Sort(StringComparer.Ordinal); _ = names[0];", "")]
    [InlineData("foreach (var wage in Wages) { _total += wage.Value; } _ = Wages[input] + Wages.Values.Sum() + Wages.Count;", "")]
    [InlineData("await Task.WhenAll(Wages.Select(wage => context.StepAsync($\"pay {wage.Key}\", _ => 1)));", "")]
    [InlineData("_ = ImmutableHashSet.Create(1).First() + input.Split().Except(Wages.Keys).First() + 1.GetHashCode();", "")]
    // Time zone and culture
    [InlineData("await context.SleepUntilAsync(\"a\", context.Now.UtcDateTime.Date.AddDays(1)); _ = new DateTimeOffset(context.Now.Date, TimeSpan.Zero);", "")]
    [InlineData("var due = await context.StepAsync(\"a\", _ => DateTime.UtcNow); await Wait(context, due);", "static Task Wait(IWorkflowContext context, DateTime due) => context.SleepUntilAsync(\"b\", due);")]
    [InlineData("await context.SleepAsync($\"{context.Now:yyyy-MM-dd} {_total}\", default); _ = $\"{1.5m} {context.Now}\" + int.Parse(input);", "")]
    [InlineData("await context.SleepAsync(string.Create(CultureInfo.InvariantCulture, $\"{1.5m}\") + FormattableString.Invariant($\"{1.5m}\"), default);", "")]
    // Retries
    [InlineData("while (true) { try { await context.SleepAsync(\"a\", default, token); } catch (MeshException) { } }", "")]
    [InlineData("while (!token.IsCancellationRequested) { try { await context.SleepAsync(\"a\", default, token); } catch { } }", "")]
    [InlineData("while (true) { try { await context.StepAsync(\"a\", _ => 1, token); } catch { await context.SleepAsync(\"b\", default, token); } }", "")]
    [InlineData("for (var i = 0; i < 3; i++) { try { await context.SleepAsync($\"{i}\", default, token); } catch { } }", "")]
    // Stored types
    [InlineData("await context.StepAsync(\"a\", _ => default(Tree));", "record Tree(int? Size, DayOfWeek Day, Uri Link, Tree[] Parts) { public object Summary => Size; [JsonIgnore] public object Tag { get; set; } }")]
    [InlineData("await context.StepAsync(\"a\", _ => default(Shape));", "[JsonDerivedType(typeof(Dot), \"dot\")] abstract record Shape; record Dot : Shape;")]
    [InlineData("await context.StepAsync(\"a\", _ => default(Shape));", "abstract record Shape; abstract class Converter : JsonConverter<Shape>;")]
    // Exceptions
    [InlineData("try { _ = int.Parse(await context.StepAsync(\"a\", _ => input)); } catch (FormatException) { } catch (OperationCanceledException) { }", "")]
    [InlineData("try { await context.StepAsync(\"a\", _ => carrier.Ship()); Check(); } catch (Declined) { }", "class Declined : Exception; static void Check() => throw new Declined();")]
    [InlineData("await context.StepAsync(\"a\", async _ => { try { await carrier.Ship(); } catch (TimeoutException) { } });", "")]
    // Races and deadlines
    [InlineData(Loop, "async Task<int> Round(IWorkflowContext round, int n) { var a = round.ReceiveAsync<string>(\"a\"); var b = round.ReceiveAsync<Uri>(\"b\"); if (await Task.WhenAny(a, b) == a) { await round.StepAsync(\"c\", _ => 1); } return n + 1; }")]
    [InlineData(Loop, "async Task<int> Round(IWorkflowContext round, int n) { var a = round.ReceiveAsync<string>(\"a\"); await Task.WhenAny(a, round.SleepAsync(\"b\", default)); await round.StepAsync(\"c\", _ => 1); return n + 1; }")]
    [InlineData("for (var i = 0; i < 3; i++) { await Task.WhenAny(context.ReceiveAsync<string>($\"a{i}\"), context.ReceiveAsync<Uri>($\"b{i}\")); }", "")]
    [InlineData("var end = context.ReceiveAsync<Uri>(\"end\"); for (var i = 0; ; i++) { var item = context.ReceiveAsync<string>($\"{i}\"); if (await Task.WhenAny(item, end) == end) { break; } await context.StepAsync($\"s{i}\", _ => 1); }", "")]
    [InlineData("var due = context.Now; while (context.Now < due) { await context.ReceiveAsync<string>(\"a\", due - context.Now); }", "")]
    // Stored copies
    [InlineData("var rows = new List<Row>(); var row = await context.StepAsync(\"a\", _ => rows.First()); rows.Remove(row);", "record Row;")]
    [InlineData("var rows = new List<Row>(); var row = await context.StepAsync(\"a\", _ => rows.First()); rows.Add(row); rows.Remove(row);", "class Row;")]
    [InlineData("var ids = new List<int>(); var copy = ids.Select(id => -id).ToList(); var sent = context.StepAsync(\"a\", _ => copy.Sum()); ids.Clear(); await sent;", "")]
    [InlineData("var names = await context.StepAsync(\"a\", _ => input.Split().ToHashSet(StringComparer.OrdinalIgnoreCase)); _ = names.ToHashSet(StringComparer.OrdinalIgnoreCase).Contains(\"a\");", "")]
    [InlineData("_ = (await context.StepAsync(\"a\", _ => input.Split().ToHashSet(StringComparer.Ordinal))).Contains(\"a\");", "")]
    [InlineData("var ids = new List<int>(); ids = await context.LoopAsync(\"a\", ids, all => all.Count < 3, async (_, all) => { all.Add(1); return all; }); _ = ids.Count;", "")]
    // Retries and traces
    [InlineData("await context.StepAsync(\"a\", _ => { var bill = new Bill(); bill.AddFee(); return bill.Sum; });", Bill)]
    [InlineData("var bill = new Bill(); await context.StepAsync(\"a\", _ => { bill.Reset(); bill.AddFee(); return bill.Sum; });", Bill)]
    [InlineData("var file = new System.IO.MemoryStream(); await context.StepAsync(\"a\", _ => { file.Seek(0, default); return file.ReadByte(); });", "")]
    [InlineData("var file = new System.IO.MemoryStream(); await context.StepAsync(\"a\", _ => { Rewind(file); return file.ReadByte(); });", "static void Rewind(System.IO.Stream stream) => stream.Position = 0;")]
    [InlineData("var file = new System.IO.MemoryStream(); await context.StepAsync(\"a\", _ => file.ToArray());", "")]
    [InlineData("var span = System.Diagnostics.Activity.Current; span?.SetTag(\"parent\", span.ParentId);", "")]
    [InlineData("var file = new System.IO.MemoryStream(); await context.StepAsync(\"a\", _ => file.ReadByte(), new StepOptions { MaxAttempts = 1 });", "")]
    [InlineData("var file = new System.IO.MemoryStream(); await context.StepAsync(\"a\", _ => file.ReadByte(), Once);", "static readonly StepOptions Once = new() { MaxAttempts = 1 };")]
    [InlineData("var file = new System.IO.MemoryStream(); var once = new StepOptions { MaxAttempts = 1 }; await context.StepAsync(\"a\", _ => file.ReadByte(), once with { Timeout = TimeSpan.FromHours(1) });", "")]
    [InlineData("var bill = new Bill(); await context.StepAsync(\"a\", _ => { bill.AddFee(); return bill.Sum; }, new StepOptions { MaxAttempts = 1 });", Bill)]
    // Tasks in steps
    [InlineData("await context.StepAsync(\"a\", step => { _ = carrier.Ship(); });", "")]
    [InlineData("await context.StepAsync(\"a\", _ => { carrier.Ship().Wait(); });", "")]
    [InlineData("await context.StepAsync(\"a\", _ => { var tasks = new Queue<Task>(); tasks.Enqueue(carrier.Ship()); var first = tasks.Peek(); tasks.Dequeue(); return first; });", "")]
    // Values that can be stored
    [InlineData("await context.StepAsync(\"a\", _ => default(Shape));", "[JsonPolymorphic(InferClosedTypePolymorphism = true)] closed record Shape; record Dot : Shape;")]
    [InlineData("await context.StepAsync(\"a\", _ => default(Shape));", "closed record Shape; static void Configure(System.Text.Json.JsonSerializerOptions json) => json.InferClosedTypePolymorphism = true;")]
    [InlineData("var names = await context.StepAsync(\"a\", _ => Load()); _ = names.Contains(\"a\");", "static HashSet<string> Load() => [with(capacity: 4), \"A\"];")]
    // Recursion
    [InlineData("_ = Even(3); _ = new Chain(); Func<int> again = null; again = again.Invoke; again();", "static bool Even(int n) => n == 0 || Odd(n - 1); static bool Odd(int n) => Even(n - 1); class Chain { Func<Chain> _next = () => new Chain(); }")]
    public async Task CorrectCode_HasNoFinding(string statement, string members) => Assert.Empty(await AnalyzeAsync(statement, members));

    [Fact]
    public Task Helpers_ThatCallEachOtherExponentiallyOften_DoNotHideLaterCode()
    {
        var helpers = Enumerable.Range(0, 40).Select(level => $"static int F{level}() => F{level + 1}() + F{level + 1}();");

        return AssertWarningAsync("_ = F0(); _ = TimeZoneInfo.Local;", $"{string.Concat(helpers)} static int F40() => 1;", "MESH218", "zone");
    }

    [Fact]
    public async Task Wrapper_CalledManyTimes_StillLeadsIntoSteps() => Assert.Empty(await AnalyzeAsync(
        string.Concat(Enumerable.Repeat("await Run(context, async () => _ = TimeZoneInfo.Local);", 40)), Wrapper));

    [Fact]
    public async Task Delegate_AlsoCalledOutsideAStep_IsStillAnError()
    {
        var found = await AnalyzeAsync("Func<Task> ship = () => carrier.Ship(); await context.StepAsync(\"a\", _ => ship()); await ship();", "");

        Assert.Contains("error MESH203", Assert.Single(found), StringComparison.Ordinal);
    }

    private static async Task AssertWarningAsync(string statement, string members, string id, string remedy) =>
        Assert.Matches($"warning {id}.*{Regex.Escape(remedy)}", Assert.Single(await AnalyzeAsync(statement, members)));

    private static Task<string[]> AnalyzeAsync(string statement, string members) => AnalyzerTests.AnalyzeAsync(
        $$"""
        using System.Collections.Concurrent; using System.Collections.Frozen; using System.Collections.Immutable; using System.Globalization;
        using System.Linq; using System.Text.Json.Serialization; using Mesh.Workflows;
        public interface ICarrier { int Limit { get; } List<int> Sent { get; } Task Ship(); }
        public interface IAudit { void Write(); }
        public sealed class Order(ICarrier carrier, IEnumerable<IAudit> audits) : IWorkflowDefinition<string>
        {
            private int _total;
            private ImmutableDictionary<string, int> Wages { get; set; }
            public async Task RunAsync(IWorkflowContext context, string input, CancellationToken token) { {{statement}} }
            {{members}}
        }
        """,
        new DeterminismAnalyzer());
}
