using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit.Tests.Collections;

/// <summary>A query must find the keys whose stored state satisfies the same condition in C#.</summary>
[Collection(nameof(RegionalTests))]
public sealed class QueryAgreementTests
{
    private static readonly ExpressionType[] Comparisons =
    [
        ExpressionType.Equal, ExpressionType.LessThan, ExpressionType.LessThanOrEqual, ExpressionType.GreaterThan,
        ExpressionType.GreaterThanOrEqual, ExpressionType.NotEqual,
    ];

    private readonly Random _random = new(int.TryParse(Environment.GetEnvironmentVariable("MESH_PROPERTY_SEED"), out var seed) ? seed : 68);
    private double[] _weights = [double.MinValue, -2.5, -0.0, 0.0, double.Epsilon, 0.1, double.MaxValue];

    [Flags]
    public enum Access
    {
        None = 0,
        List = 1,
        Invite = 2,
        FullControl = 4,
    }

    [MeshService("sample")]
    public interface ISample
    {
        /// <summary>Takes an index into the test's samples, so that no serializer changes the state before it is stored.</summary>
        ValueTask Store(int number);
    }

    [LinuxTheory(RegionalSettings.Requirement)]
    [InlineData("UTC", DateTimeKind.Utc, false)]
    [InlineData("UTC", DateTimeKind.Unspecified, true)]
    [InlineData("America/New_York", DateTimeKind.Unspecified, false)]
    [InlineData("America/New_York", DateTimeKind.Local, true)]
    [InlineData("Asia/Kolkata", DateTimeKind.Local, false)]
    [InlineData("Europe/Istanbul", DateTimeKind.Utc, true)]
    public async Task Where_AnyIndexableType_AgreesWithCSharp(string zone, DateTimeKind storedKind, bool hasConverters)
    {
        using var settings = new RegionalSettings(zone);
        _weights = hasConverters ? [double.NaN, double.NegativeInfinity, double.PositiveInfinity, .. _weights] : _weights;
        await using var cluster = await StoreAsync([.. Enumerable.Range(0, 40).Select(_ => NextSample(storedKind))], hasConverters);
        var query = cluster.Query<ISample, Sample>();
        var stored = await query.ToListAsync();
        Assert.Equal(40, stored.Count);

        foreach (var member in typeof(Sample).GetProperties())
        {
            for (var round = 0; round < 25; round++)
            {
                // Half of the values are stored ones, so that equality has matches also behind a converter.
                var source = round % 2 == 0 ? NextSample((DateTimeKind)_random.Next(3)) : stored[_random.Next(stored.Count)].Value;
                var condition = round % 5 == 0 && member.PropertyType != typeof(DateTime)
                    ? CreateContains(member, [source, .. stored.Take(_random.Next(3)).Select(item => item.Value)])
                    : CreateCondition(member, member.GetValue(source));
                var isMatch = condition.Compile(preferInterpretation: true);

                var found = await query.Where(condition).OrderByKey().Select(item => item.Key).ToListAsync();

                var expected = stored.Where(item => isMatch(item.Value)).Select(item => item.Key);
                Assert.Equal($"{condition}: {string.Join(' ', expected)}", $"{condition}: {string.Join(' ', found)}");
            }
        }
    }

    [Fact]
    public async Task Where_ContainsOfEachKindOfCollection_AgreesWithCSharpOrIsRefused()
    {
        await using var cluster = await StoreAsync(
            [new() { Title = "a", Items = 1 }, new() { Title = "b", Items = 2 }, new() { Access = Access.List }]);
        var query = cluster.Query<ISample, Sample>();
        string?[] array = ["a", null];
        Access[] rights = [Access.List, Access.Invite];
        List<int?> list = [2, 3], none = [], many = [.. Enumerable.Range(0, 1_001).Cast<int?>()];
        HashSet<string> set = ["b"], ignoringCase = new(StringComparer.OrdinalIgnoreCase) { "A" };
        DateTime[] times = [default];

        Assert.Equal("k0 k2", await FindAsync(sample => array.Contains(sample.Title)));
        Assert.Equal("k2", await FindAsync(sample => rights.Contains(sample.Access)));
        Assert.Equal("k0 k2", await FindAsync(sample => !list.Contains(sample.Items)));
        Assert.Equal("k1", await FindAsync(sample => set.Contains(sample.Title!)));
        Assert.Equal("k2", await FindAsync(sample => array.Contains(sample.Title) && sample.Title != "a"));
        Assert.Equal("", await FindAsync(sample => none.Contains(sample.Items)));
        Assert.Throws<ArgumentException>(() => query.Where(sample => ignoringCase.Contains(sample.Title!)));
        Assert.Throws<ArgumentException>(() => query.Where(sample => times.Contains(sample.Due)));
        Assert.Equal(
            "invalid-query", (await Assert.ThrowsAsync<MeshException>(() => FindAsync(sample => many.Contains(sample.Items)))).Code);

        async Task<string> FindAsync(Expression<Func<Sample, bool>> condition) =>
            string.Join(' ', await query.Where(condition).OrderByKey().Select(item => item.Key).ToListAsync());
    }

    [LinuxFact(RegionalSettings.Requirement)]
    public async Task Where_LocalAndOtherTimesStoredNearTheValue_IsRefused()
    {
        using var settings = new RegionalSettings("America/New_York");
        var noon = new DateTime(2027, 1, 5, 12, 0, 0, DateTimeKind.Local);
        await using var cluster = await StoreAsync([new() { Due = noon }, new() { Due = DateTime.SpecifyKind(noon, DateTimeKind.Utc) }]);
        var (query, nextWeek) = (cluster.Query<ISample, Sample>(), noon.AddDays(7));

        var error = await Assert.ThrowsAsync<MeshException>(() => query.Where(sample => sample.Due == noon).CountAsync().AsTask());

        Mentions.All(error.Message, "'due'", "DateTime", "UTC");
        Assert.Equal(2, await query.Where(sample => sample.Due < nextWeek).CountAsync());
    }

    [LinuxTheory(RegionalSettings.Requirement)]
    [InlineData("America/New_York")]
    [InlineData("Asia/Kolkata")]
    public async Task EntryKeys_AnyKeyType_KeepTheirValueAndOrder(string zone)
    {
        using var settings = new RegionalSettings(zone);

        await CheckKeysAsync(() => Pick(int.MinValue, -1, 0, int.MaxValue, _random.Next(int.MinValue, int.MaxValue)));
        await CheckKeysAsync(() => Pick(long.MinValue, -1, 0, long.MaxValue, _random.NextInt64(long.MinValue, long.MaxValue)));
        await CheckKeysAsync(NextGuid);
        await CheckKeysAsync(() => Pick(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, NextInstant()));
        await CheckKeysAsync(() => DateOnly.FromDayNumber(_random.Next(DateOnly.MaxValue.DayNumber + 1)));
        await CheckKeysAsync(() => NextText() + NextText(), ShelfModel.Utf8Order);
    }

    private static void AddConverters(JsonSerializerOptions json)
    {
        json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper;
        json.NumberHandling |= JsonNumberHandling.AllowNamedFloatingPointLiterals;
        json.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower));
        json.Converters.Add(new NumberConverter<decimal>(price => (long)(price * 100), cents => cents / 100m));
        json.Converters.Add(new NumberConverter<TimeSpan>(span => (long)span.TotalSeconds, seconds => TimeSpan.FromSeconds(seconds)));
        json.Converters.Add(new NumberConverter<DateTimeOffset>(time => time.ToUnixTimeSeconds(), DateTimeOffset.FromUnixTimeSeconds));
    }

    private static async Task<MeshTestCluster> StoreAsync(Sample[] samples, bool hasConverters = false)
    {
        var cluster = await MeshTestCluster.StartAsync(
            1,
            TimeProvider.System,
            mesh => (hasConverters ? mesh.ConfigureJson(AddConverters) : mesh).AddService<ISample, SampleService>(),
            new() { Services = services => services.AddSingleton(samples) });
        for (var number = 0; number < samples.Length; number++)
        {
            await cluster.Get<ISample>($"k{number}").Store(number);
        }

        return cluster;
    }

    private static async Task CheckKeysAsync<TKey>(Func<TKey> next, IComparer<TKey>? order = null)
        where TKey : notnull
    {
        var (map, model) = (new FakeStateMap<TKey, int>(), new SortedDictionary<TKey, int>(order));
        for (var number = 0; number < 100; number++)
        {
            var key = next();
            map.Set(key, number);
            model[key] = number;
        }

        var bound = next();
        Assert.Equal(model.ToList(), map.Items);
        var above = model.Where(entry => model.Comparer.Compare(entry.Key, bound) > 0);
        Assert.Equal(above, await map.Entries(KeyRange.After(bound)).ToListAsync());
    }

    private Expression<Func<Sample, bool>> CreateCondition(PropertyInfo member, object? value)
    {
        var sample = Expression.Parameter(typeof(Sample), "sample");
        var hasOrder = member.PropertyType != typeof(string) && member.PropertyType != typeof(bool) && !member.PropertyType.IsEnum;
        var comparison = Expression.MakeBinary(
            hasOrder ? Pick(Comparisons) : Pick(ExpressionType.Equal, ExpressionType.NotEqual),
            Expression.Property(sample, member),
            Expression.Constant(value, member.PropertyType));
        return Expression.Lambda<Func<Sample, bool>>(comparison, sample);
    }

    private Expression<Func<Sample, bool>> CreateContains(PropertyInfo member, Sample[] sources)
    {
        var (sample, values) = (Expression.Parameter(typeof(Sample), "sample"), Array.CreateInstance(member.PropertyType, sources.Length));
        Array.Copy(Array.ConvertAll(sources, member.GetValue), values, sources.Length);
        Expression contains = Expression.Call(
            typeof(Enumerable), nameof(Enumerable.Contains), [member.PropertyType], Expression.Constant(values), Expression.Property(
                sample, member));
        return Expression.Lambda<Func<Sample, bool>>(_random.Next(2) == 0 ? contains : Expression.Not(contains), sample);
    }

    private Sample NextSample(DateTimeKind kind) => new()
    {
        Title = _random.Next(6) == 0 ? null : NextText(),
        IsOpen = _random.Next(2) == 0,
        Items = Pick<int?>(null, int.MinValue, -1, 0, 1, 100, int.MaxValue),
        Offset = Pick(long.MinValue, -256, 0, 255, long.MaxValue - 1, long.MaxValue),
        Size = Pick<ulong>(0, 1, long.MaxValue, ulong.MaxValue),
        Price = _random.Next(-20, 20) / 1_000m,
        Weight = Pick(_weights),
        Access = (Access)_random.Next(9),
        Id = NextGuid(),
        Due = new DateTime(2027, Pick(1, 7), 5, 0, 0, 0, kind).AddMinutes(30 * _random.Next(24)),
        Issued = NextInstant(),
        Day = new DateOnly(2027, 1, 1).AddDays(_random.Next(-5, 5)),
        Time = new TimeOnly(_random.Next(3), 0).Add(TimeSpan.FromTicks(_random.Next(3))),
        Idle = TimeSpan.FromMilliseconds(500 * _random.Next(-6, 6)),
    };

    private DateTimeOffset NextInstant() =>
        DateTimeOffset.UnixEpoch.AddYears(57).AddMilliseconds(400 * _random.Next(12)).ToOffset(TimeSpan.FromHours(_random.Next(-12, 13)));

    private Guid NextGuid() => new([.. Enumerable.Range(0, 16).Select(_ => Pick<byte>(0, 0x7F, 0x80, 0xFF))]);

    private string NextText() => Pick("", "i", "I", "\u0131", "\u0130", "\uFFFD", "\U0001D11E", "-1");

    private T Pick<T>(params T[] values) => values[_random.Next(values.Length)];

    public sealed record Sample
    {
        [Indexed]
        public string? Title { get; init; }

        [Indexed]
        public bool IsOpen { get; init; }

        [Indexed]
        public int? Items { get; init; }

        [Indexed]
        public long Offset { get; init; }

        [Indexed]
        public ulong Size { get; init; }

        [Indexed]
        public decimal Price { get; init; }

        [Indexed]
        public double Weight { get; init; }

        [Indexed]
        public Access Access { get; init; }

        [Indexed]
        public Guid Id { get; init; }

        [Indexed]
        public DateTime Due { get; init; }

        [Indexed]
        public DateTimeOffset Issued { get; init; }

        [Indexed]
        public DateOnly Day { get; init; }

        [Indexed]
        public TimeOnly Time { get; init; }

        [Indexed]
        public TimeSpan Idle { get; init; }
    }

    private sealed class SampleService(IState<Sample> state, Sample[] samples) : ISample
    {
        public ValueTask Store(int number)
        {
            state.Value = samples[number];
            return default;
        }
    }

    /// <summary>Stores a value as an integer, which loses its fraction.</summary>
    private sealed class NumberConverter<T>(Func<T, long> toNumber, Func<long, T> fromNumber) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            fromNumber(reader.GetInt64());

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(toNumber(value));
    }
}
